// What if the selected message had another fate?
import { useState } from 'preact/hooks';
import { Button, Select } from '../base/controls';
import { bytes, duration } from '../base/format';
import { MS, SECOND } from '../base/span';
import type { Run } from '../engine/types';
import { messageFate, messageTitle } from '../words/descriptions';
import { tryOut } from './changes';

const DELAYS_NS = [MS, 10 * MS, 100 * MS, SECOND, 10 * SECOND];

export function MessageActions({ run, message }: { run: Run; message: number }) {
  const [delayNs, setDelayNs] = useState(100 * MS);
  const { from, to, sentNs } = run.messages;
  const stream = [from[message], to[message]].some(
    (node) => run.groups[run.nodes[node].group].streams,
  );
  return (
    <section class="message" aria-label="Selected message">
      <p>
        <b>{messageTitle(run, message)}</b>, {bytes(run.messages.bytes[message])},{' '}
        {messageFate(run, message)}
        {run.live && stream && (
          <small>
            It travels on a stream, which resends a dropped message and discards a duplicate.
          </small>
        )}
      </p>
      {run.live && (
        <p class="row actions">
          <Button onClick={() => tryOut(run, { kind: 'drop', message })}>Drop</Button>
          <Button onClick={() => tryOut(run, { kind: 'duplicate', message })}>Duplicate</Button>
          <Button onClick={() => tryOut(run, { kind: 'delay', message, delayNs })}>Delay</Button>
          <Select
            label="Length of the delay"
            value={delayNs}
            options={DELAYS_NS}
            words={(ns) => `by ${duration(ns)}`}
            onChange={setDelayNs}
          />
          {stream && (
            <Button
              onClick={() =>
                tryOut(run, { kind: 'disconnect', node: from[message], timeNs: sentNs[message] })
              }
            >
              Reset {run.nodes[from[message]].name}’s connections
            </Button>
          )}
        </p>
      )}
    </section>
  );
}
