import { groupBy } from '../../../collections/maps.js';
import { plainEquals } from '../../../engine/index.js';
import { formatSeconds } from '../../../engine/time.js';
import { formatPath, valueAt } from '../../../engine/trace/changes.js';
import { warningKindOf } from '../../../harness/warnings/warning.js';
import { outcomeOf } from '../../shrink/outcome.js';
import { handlerKey, type Input, type RunRecord, type Step } from '../record/run-record.js';
import { abridgeValue } from '../story/abridge.js';
import { occasionOf, suspectAt, type ProvenFact } from './proven-fact.js';

const REFUSALS: ReadonlySet<unknown> = new Set(['reply:redirect', 'reply:fail']);
const GUARDS_MAX = 2;
const FIELDS_MAX = 2;
const VALUE_LENGTH = 36;

/**
 * Finds the guards behind a stall. A follower redirects requests all the time, so a handler counts only if every node
 * refuses or ignores its messages in the later half of the stall.
 */
export function stallGuards(record: RunRecord): ProvenFact[] {
  const { failed, steps, documents } = record;
  // Replicas that have diverged are idle, and rightly ignore each other's heartbeats.
  if (documents !== undefined) return [];
  const { isLiveness, recoveryStart, at } = outcomeOf(failed);
  if (!isLiveness && warningKindOf(failed.violations[0]!.property) !== 'stall') return [];
  const late = steps.filter(({ event, received }) => received !== undefined && event.time >= (recoveryStart + at) / 2);
  const blocked = [...groupBy(late, handlerKey).values()].filter((alike) =>
    alike.every((step) => refuses(step) || ignores(step)),
  );
  const factOf = record.log === undefined ? guardOf : conditionOf;
  const facts = blocked.flatMap((alike) => factOf(record, alike.at(-1)!) ?? []);
  // All kinds of request usually meet the same guard.
  const byLine = groupBy(facts, ({ suspect }) => `${suspect?.file}:${suspect?.line}`);
  return Array.from(byLine.values(), ([first]) => first!).slice(0, GUARDS_MAX);
}

function refuses({ sends }: Step): boolean {
  return sends.length > 0 && sends.every(({ name }) => REFUSALS.has(name));
}

function ignores({ sends, event }: Step): boolean {
  return sends.length === 0 && event.changes === undefined && event.timers === undefined;
}

function verbOf(step: Step): string {
  return refuses(step) ? 'refuses' : 'ignores';
}

/** The reads of a library are unknown, but its last condition is known, and so is the last change of what it exposes. */
function conditionOf(record: RunRecord, step: Step): ProvenFact | undefined {
  const { event } = step;
  const says = `${occasionOf(event)} and ${verbOf(step)} it after testing this condition`;
  const suspect = suspectAt(record, event, says, { isGuard: true });
  const writer = record.steps.findLast(
    ({ event: { id, node, changes } }) => id < event.id && node === event.node && changes !== undefined,
  );
  const witnesses = [{ event, note: `${verbOf(step)} it` }, ...(writer === undefined ? [] : [writer])];
  return suspect && { witnesses, suspect: { ...suspect, isWeak: true } };
}

function guardOf(record: RunRecord, step: Step): ProvenFact | undefined {
  // A later step may have changed a part of a record that was written as a whole.
  const isLatest = ({ path, writer }: Input): boolean =>
    record.steps
      .filter(({ event }) => event.node === writer.node && event.id > writer.id && event.id < step.event.id)
      .every(({ state }) => plainEquals(valueAt(state.before, path), valueAt(state.after, path)));
  const inputs = record.decisiveInputs?.(step).filter(isLatest).slice(0, FIELDS_MAX) ?? [];
  if (inputs.length === 0) return undefined;
  const fields = inputs.map(({ path, writer }) => {
    const value = abridgeValue(valueAt(step.state.before, path), VALUE_LENGTH);
    return `${formatPath(path.slice(1))} = ${value} (last written at ${formatSeconds(writer.time)})`;
  });
  const { event } = step;
  const note = `after reading ${fields.join(' and ')}`;
  const says = `${occasionOf(event)} and ${verbOf(step)} it ${note}`;
  const suspect = suspectAt(record, event, says, { reads: inputs[0]!.path });
  return {
    witnesses: [{ event, note }, ...inputs.map(({ path, writer }) => ({ event: writer, path }))],
    // The guard is usually right, and the mistake is in whatever should have changed its fields.
    suspect: suspect && { ...suspect, isWeak: true },
  };
}
