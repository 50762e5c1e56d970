import type { JSX } from 'preact';
import type { TraceEvent, TraceKind } from '../../engine/index.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { Copyable } from '../widgets/copyable.js';
import { nameOfRun, saveFile } from '../widgets/save-file.js';
import { useRun } from '../view/view-context.js';

const STEP_KINDS: ReadonlySet<TraceKind> = new Set(['start', 'deliver', 'timer', 'connection']);

/** The command that pauses a debugger before the step to which the event at position `at` belongs, if there is one. */
export function DebugCommand({ at }: { readonly at: number }): JSX.Element | null {
  const { model, showsFuture } = useRun();
  const { header, repro, replay } = model.record;
  const step = stepOf(model, at);
  if (step === undefined || repro === undefined || header.realTime === true || !showsFuture) return null;
  const file = nameOfRun(model.record, 'repro.json');
  const command = `${replay ?? `npx splitbrain replay ${file}`} --break-at ${step.id}`;
  return (
    <div class="debug-command">
      <Copyable label="debug" name="command that pauses a debugger at this step" text={command}>
        {replay === undefined ? (
          <button
            type="button"
            title={`The command needs ${file}`}
            onClick={() => saveFile(file, new Blob([repro], { type: 'application/json' }))}
          >
            save repro
          </button>
        ) : null}
      </Copyable>
    </div>
  );
}

function stepOf({ events, nodes, positionOf }: RunModel, at: number): TraceEvent | undefined {
  const event = events[at];
  if (event === undefined || !nodes.includes(event.node ?? '')) return undefined;
  const cause = events[positionOf(event.cause) ?? -1];
  return [event, cause].find((candidate) => candidate?.node === event.node && STEP_KINDS.has(candidate.kind));
}
