import type { History, ProcessId, SimulationInput } from '../../engine/index.js';
import { TRUE_CLOCKS } from '../../engine/nodes/clock.js';
import { formatDuration, US_PER_MS } from '../../engine/time.js';
import { checkHistory, CUT_AT, HEAL_AT, MEASURED_WINDOW, runCut, runUntilCut } from './cap-run.js';
import type { Cut } from './cuts.js';
import type { CapStore } from './store.js';
import type { Counterexample } from './subject.js';

const TIMELINE = `The partition lasted from ${formatDuration(CUT_AT)} to ${formatDuration(HEAL_AT)}.`;

/**
 * Explains a run of a built-in store that is not linearizable. If the store orders writes by their timestamps, the run
 * is repeated with perfect clocks. The violation then either disappears, or has a counterexample that is free of skew.
 */
export function counterexampleOf(store: CapStore, config: SimulationInput, cut: Cut, history: History): Counterexample {
  const text = (run: History, ...notes: string[]): string => [violationIn(run), TIMELINE, ...notes].join('\n');
  if (store.usesTimestamps !== true) return { text: text(history) };
  const exact = runCut({ ...config, clocks: TRUE_CLOCKS }, cut).history;
  const { verdict } = checkHistory(exact, false);
  if (verdict === 'violation') return { text: text(exact, 'All clocks were perfect in this run.') };
  if (verdict === 'undecided') return { text: text(history) };
  const cause = 'The cause is clock skew: the latest timestamp wins, and the same run passes with perfect clocks.';
  return { text: text(history, cause, `Clock offsets: ${clockOffsets(config)}.`), cause: 'clock skew' };
}

/**
 * Prefers a violation during the partition. The checker reports the earliest one, which in a store with asynchronous
 * replication usually precedes the partition. Leaving out reads never creates a violation.
 */
function violationIn(history: History): string {
  const during = checkHistory(withMeasuredReads(history), true);
  return (during.verdict === 'violation' ? during : checkHistory(history, true)).text();
}

function withMeasuredReads(history: History): History {
  const invokedAt = new Map<ProcessId, number>();
  return history.filter(({ type, process, f, time }) => {
    if (type === 'invoke') invokedAt.set(process, time);
    const start = invokedAt.get(process)!;
    return f !== 'read' || (MEASURED_WINDOW.from <= start && start < MEASURED_WINDOW.to);
  });
}

function clockOffsets(config: SimulationInput): string {
  const simulation = runUntilCut(config);
  const offsets = simulation.world.nodes.flatMap(({ id }) => {
    const clock = simulation.clock(id);
    if (clock === null) return [];
    const offsetMs = Math.round((clock.wall - simulation.now) / US_PER_MS);
    return `${id} ${offsetMs < 0 ? '−' : '+'}${Math.abs(offsetMs)} ms`;
  });
  return offsets.join(', ');
}
