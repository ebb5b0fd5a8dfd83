// `npm run pictures`: screenshots in test-results/, to look at after a change of the design.
import { BUG, fileOf, INCIDENT, KAFKA, LESSON, scratch, TWIN, written } from './program';
import { PHONE, type Reader, test } from './reader';

async function changed(reader: Reader, lesson: string) {
  await reader.open(`run=${lesson}&step=1`);
  await reader
    .button(/^Step \d: change/)
    .first()
    .click();
  await reader.press(/^Run with/);
}

const VIEWS: Record<string, (reader: Reader) => Promise<void>> = {
  live: (reader) => reader.open('live=raft&t=159'),
  live_pair: (reader) =>
    reader.open('live=raft&beside=leaderless&do=500-split-n1-n2-A_1200-write-B-n4_1500-read-A-n1'),
  live_kafka: (reader) =>
    reader.open('live=kafka&acks=1&do=300-write-A-n1_500-split-n1-n2-A_600-write-A-n1'),
  live_map: (reader) => reader.open('live=leaderless&apart=world&do=2400-write-A-n1&t=2480'),
  live_lesson: (reader) => reader.open('run=live/one_election_one_write&step=8'),
  course: (reader) => reader.open('course'),
  catalogue: (reader) => reader.open('scenarios'),
  incident: (reader) => reader.open(`run=${INCIDENT}&run2=${TWIN}`),
  library: (reader) => reader.open('run=libraft/over_ack'),
  kafka: (reader) => reader.open(`run=${KAFKA}`),
  lesson_question: (reader) => reader.open(`run=${LESSON}&step=1`),
  lesson_cap_run: (reader) => reader.open('run=cap/same_cut_three_stores&step=2'),
  lesson_cap: (reader) => changed(reader, 'cap/same_cut_three_stores'),
  async lesson_clocks(reader) {
    await reader.open('run=clocks/skew_loses_writes&step=1');
    await reader.part('Your prediction').getByRole('button').first().click();
  },
  lesson_clocks_see: (reader) => reader.open('run=clocks/skew_loses_writes&step=3'),
  lesson_lamport: (reader) => reader.open('run=clocks/order_without_time&step=2'),
  lesson_order: (reader) => reader.open('run=kafka_clients/no_order_across_partitions&step=2'),
  lesson_lag: (reader) => reader.open('run=event_sourcing/read_side_scales&step=1'),
  lesson_events: (reader) => reader.open('run=event_sourcing/reader_skips_an_event&step=2'),
  lesson_calls: (reader) => reader.open('run=fallacies/one_of_thirty_fails&step=2'),
  lesson_commerce: (reader) => changed(reader, 'commerce/charge_once'),
  dynamo: (reader) => reader.open('run=cap/sloppy_quorums_miss'),
  thirty_nodes: (reader) =>
    reader.open('run=raft/leader_isolated_then_healed&set=nodes[0].count=30'),
  async lesson_task(reader) {
    await reader.open(`run=${LESSON}&step=4&t=2100`);
    await reader.press('Crash');
  },
  async what_if(reader) {
    await reader.open(`run=${BUG}`);
    await reader.part('Causes').getByRole('button').last().click();
    await reader.press('Drop');
  },
  async lab(reader) {
    const lab = written(
      'lab.db',
      'lab',
      fileOf(INCIDENT),
      '--seeds',
      '1..10',
      '--set',
      'duration=30s',
    );
    await reader.open('', written('lab.html', 'report', lab));
  },
};

for (const [name, show] of Object.entries(VIEWS)) {
  test(name, async ({ reader, page }) => {
    await show(reader);
    for (const size of ['', '_phone']) {
      if (size) await page.setViewportSize(PHONE);
      for (const colorScheme of ['light', 'dark'] as const) {
        await page.emulateMedia({ colorScheme });
        await reader.settled();
        await page.screenshot({ path: scratch(`${name}${size}_${colorScheme}.png`) });
      }
    }
  });
}
