// `npm run pictures`: screenshots in test-results/, to look at after a change of the design.
import { BUG, fileOf, INCIDENT, KAFKA, LESSON, scratch, TWIN, written } from './program';
import { PHONE, type Reader, test } from './reader';

const VIEWS: Record<string, (reader: Reader) => Promise<void>> = {
  catalogue: (reader) => reader.open(''),
  incident: (reader) => reader.open(`run=${INCIDENT}&run2=${TWIN}`),
  election: (reader) => reader.open(`run=${INCIDENT}&step=2`),
  library: (reader) =>
    reader.open('', written('library.html', 'report', fileOf('libraft/over_ack'), '--inevitable')),
  kafka: (reader) => reader.open(`run=${KAFKA}`),
  kafka_overview: (reader) => reader.open(`run=${KAFKA}&form=overview`),
  lesson_question: (reader) => reader.open(`run=${LESSON}&step=1`),
  async lesson_change(reader) {
    await reader.open(`run=${LESSON}&step=3`);
    await reader.press(/^Run with/);
  },
  async lesson_task(reader) {
    await reader.open(`run=${LESSON}&step=4&t=2100`);
    await reader.press('Crash');
  },
  async what_if(reader) {
    await reader.open(`run=${BUG}`);
    await reader.part('Causes').getByRole('button').last().click();
    await reader.press('Drop');
  },
  async dark(reader) {
    await reader.open(`run=${BUG}`);
    await reader.press('Dark theme');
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
    await page.screenshot({ path: scratch(`${name}.png`) });

    await page.setViewportSize(PHONE);
    await reader.settled();
    await page.screenshot({ path: scratch(`${name}_phone.png`) });
  });
}
