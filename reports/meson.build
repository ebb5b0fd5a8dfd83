# What is made of a run: its story, its explanation, its recording, exports and the page.
# These are also part of the page's simulator; the first two handle every event.
reports_hot = files('page/module/capture.c', 'page/module/trace.c')
reports_portable = files(
  'base/interval.c',
  'base/join.c',
  'explain/explain.c',
  'explain/explain_facts.c',
  'explain/explain_words.c',
  'explain/inevitable_report.c',
  'page/module/describe_logs.c',
  'page/module/describe_plan.c',
  'page/module/describe_run.c',
  'page/module/session.c',
  'story/event_words.c',
  'story/result_json.c',
  'story/story.c',
  'story/story_fault.c',
  'story/story_headline.c',
  'story/story_print.c',
  'story/story_reach.c',
)
if get_option('core_only')
  subdir('page/module')
  subdir_done()
endif

reports_native = files(
  'base/csv_cell.c',
  'base/errors.c',
  'base/printer.c',
  'base/sample.c',
  'export/export.c',
  'export/export_csv.c',
  'export/export_edn.c',
  'export/export_elle.c',
  'export/export_history.c',
  'export/export_perfetto.c',
  'export/export_shiviz.c',
  'export/export_stores.c',
  'export/export_trace.c',
  'formats/edn/edn.c',
  'formats/edn/edn_plain.c',
  'formats/edn/edn_text.c',
  'formats/etcd_log.c',
  'formats/jepsen/jepsen.c',
  'formats/jepsen/jepsen_bank.c',
  'formats/jepsen/jepsen_drain.c',
  'formats/jepsen/jepsen_event.c',
  'formats/jepsen/jepsen_log.c',
  'formats/jepsen/jepsen_names.c',
  'formats/jepsen/jepsen_object.c',
  'formats/jepsen/jepsen_reader.c',
  'formats/jepsen/jepsen_survey.c',
  'formats/jepsen/jepsen_txn.c',
  'formats/jepsen/json.c',
  'formats/pairing.c',
  'formats/porcupine_kv.c',
  'formats/recognise.c',
  'output/output.c',
  'output/output_place.c',
  'page/module/embed.c',
  'page/module/excerpt.c',
  'page/module/html.c',
  'page/module/recorded.c',
  'reading/compare.c',
  'reading/merge.c',
  'reading/migrate.c',
  'reading/opening.c',
  'reading/reading.c',
  'reading/show.c',
  'reading/stored_trace.c',
  'recording/outcome_names.c',
  'recording/recording.c',
  'recording/recording_events.c',
  'recording/recording_file.c',
  'recording/recording_history.c',
  'recording/recording_service.c',
  'recording/recording_plan.c',
  'recording/recording_world.c',
)
sqlite_dep = dependency('sqlite3', version: '>=3.37')
zlib_dep = dependency('zlib')

# The schema is compiled in; a small program of our own makes C of it. It runs while we build, and
# knows the simulator's names: reports are not for cross builds.
make_schema = executable('make_schema', 'recording/make_schema.c', 'recording/outcome_names.c',
  include_directories: root_inc, dependencies: [sim_dep, sqlite_dep])
schema_c = custom_target('schema.c', input: 'recording/schema.sql', output: 'schema.c',
  command: [make_schema, '@INPUT@', '@OUTPUT@'])

reports_lib = static_library('reports', reports_hot, reports_portable, reports_native, schema_c,
  c_args: version_arg, include_directories: root_inc, dependencies: [scenarios_dep, sqlite_dep, zlib_dep])
reports_dep = declare_dependency(link_with: reports_lib, dependencies: [scenarios_dep, sqlite_dep, zlib_dep])
