// The exports, and the hashes by which anybody can check the runs.
import { Button, CopyButton } from '../base/controls';
import { count } from '../base/format';
import { SLIDE, slideOf } from '../diagram/slide';
import { commandLine } from '../engine';
import { fileOfSpec } from '../engine/changes';
import type { Run } from '../engine/types';
import { currentPlace } from '../state/place';
import { headline, runs } from '../state/runs';
import { currentScenes } from '../state/scenes';
import { palette } from '../state/screen';
import { addressOf, engine, report } from '../state/session';
import { concealed } from '../state/view';

type Content = () => string | Promise<Uint8Array>;

async function download(run: Run, extension: string, content: Content) {
  const link = document.createElement('a');
  link.download = fileOfSpec(run.spec).replace(/^.*\//, '').replace(/json$/, extension);
  link.href = URL.createObjectURL(
    new Blob([(await content()) as BlobPart], { type: 'application/octet-stream' }),
  );
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60_000);
}

const slide = () =>
  slideOf(currentScenes(SLIDE.width, SLIDE.height, false), headline.value, palette.value);

async function iframeLine() {
  const address = await addressOf({ ...currentPlace.value, embed: true });
  return `<iframe src="${address.replaceAll('&', '&amp;')}" title="Fallacy" width="100%" height="800" style="border: 0" allow="clipboard-write"></iframe>`;
}

export function Footer({ run }: { run: Run }) {
  const save = (extension: string, content: Content) => () =>
    download(run, extension, content).catch(report);
  return (
    <footer>
      <p class="row actions">
        {!concealed.value && <Button onClick={save('svg', slide)}>Picture as SVG</Button>}
        <Button onClick={save('json', () => run.scenario)}>Scenario as JSON</Button>
        {run.live && (
          <Button onClick={save('db', () => run.recording())}>Run as a recording</Button>
        )}
        <CopyButton label="Copy the command" text={() => commandLine(run.spec)} />
        <CopyButton label="Copy an iframe line" text={iframeLine} />
      </p>
      {runs.value.map(({ live, result }, i) => (
        <p key={i}>
          {runs.value.length > 1 && `${headline.value.runNames[i]}. `}
          {live ? 'Simulated in this browser' : 'Read from a recording'}: seed {result.seed},{' '}
          {count(result.events, 'event')},{' '}
          {result.hash ? (
            <>
              hash <code data-testid="hash">{result.hash}</code>
            </>
          ) : (
            'unfinished'
          )}
          .
        </p>
      ))}
      <p>Equal hashes mean identical runs. Fallacy {engine.version}.</p>
    </footer>
  );
}
