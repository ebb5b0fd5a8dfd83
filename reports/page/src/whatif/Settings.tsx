// What if a setting had another value, or a planted bug were on or off?
import { groupBy, unique } from '../base/collections';
import { Checkbox, Disclosure, Field, Select } from '../base/controls';
import type { Group, Run, Setting } from '../engine/types';
import { matrixOf, splitSet } from '../words/premise';
import { changeSetting } from './changes';

const SUGGESTIONS_MAX = 5;

function SettingRow({ run, setting }: { run: Run; setting: Setting }) {
  const { name, path, value, choices, summary } = setting;
  const control = {
    label: name,
    value,
    onChange: (text: string) => changeSetting(run, path, text),
  };
  return (
    <div class={value.length > 16 ? 'setting wide' : 'setting'} title={summary}>
      <span>{name}</span>
      {choices.length ? (
        <Select
          {...control}
          options={unique([...choices, value])}
          words={(text) => text || 'default'}
        />
      ) : (
        <Field {...control} />
      )}
    </div>
  );
}

function Bugs({ run, group, on }: { run: Run; group: Group; on: boolean }) {
  function toggle(name: string) {
    const active = group.bugs.filter((bug) => bug.on !== (bug.name === name));
    changeSetting(run, `${group.path}.bugs`, JSON.stringify(active.map((bug) => bug.name)));
  }
  return group.bugs
    .filter((bug) => bug.on === on)
    .map(({ name, summary }) => (
      <div key={name} title={summary}>
        <Checkbox label={`bug ${name}`} on={on} onChange={() => toggle(name)} />
      </div>
    ));
}

/** The choice among a scenario's `systems`, if it has any. */
function systemSetting(run: Run): Setting[] {
  const choices = matrixOf(run).system?.map(String);
  const value = new Map(run.spec.sets.map(splitSet)).get('system')?.replaceAll('"', '') ?? '';
  return choices
    ? [{ name: 'system', path: 'system', summary: '', value, choices, isDefault: false }]
    : [];
}

/** The settings that the scenario's lab varies, then those that the scenario sets. */
function suggestions(run: Run): Setting[] {
  const all = [...systemSetting(run), ...run.groups.flatMap((group) => group.settings)];
  const varied = Object.keys(matrixOf(run));
  // A value without a digit or a choice is a name that connects groups.
  const tunable = (setting: Setting) =>
    !setting.isDefault && (setting.choices.length || /\d/.test(setting.value));
  const wanted = [
    ...all.filter((setting) => varied.includes(setting.path)),
    ...all.filter(tunable),
  ];
  return groupBy(wanted, (setting) => setting.name)
    .map(([first]) => first)
    .slice(0, SUGGESTIONS_MAX);
}

export function Settings({ run }: { run: Run }) {
  const rows = (settings: Setting[]) =>
    settings.map((setting) => <SettingRow key={setting.path} run={run} setting={setting} />);
  return (
    <>
      <h3>Settings</h3>
      {run.groups.map((group) => (
        <Bugs key={group.path} run={run} group={group} on />
      ))}
      {rows(suggestions(run))}
      {run.groups
        .filter((group) => group.settings.length + group.bugs.length > 0)
        .map((group) => (
          <Disclosure key={group.path} title={`All settings of group ${group.name}`}>
            {rows(group.settings)}
            <Bugs run={run} group={group} on={false} />
          </Disclosure>
        ))}
    </>
  );
}
