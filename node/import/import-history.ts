import { readHistory } from '../../checkers/index.js';
import { formatDuration, UsageError, US_PER_SECOND, type History } from '../../engine/index.js';
import { counted } from '../../report/text/layout.js';
import { reliveHistory, type RelivedHistory } from '../../scenarios/import/jepsen/history-scenario.js';
import { scenarioNamed } from '../../scenarios/index.js';
import { shown } from '../files/files.js';
import type { Imported, ImportOptions } from './imported.js';

/** Matches the start of a Jepsen history in EDN, JSON or log format. */
const BEGINNING =
  /^\s*\[?\s*(\{\s*:|#jepsen|\{.*"(process|type)":)|\bjepsen\.util|^(\d+|:nemesis)\s+:(invoke|ok|fail|info)\b/;

export function isHistory(beginning: readonly string[], { as }: ImportOptions): boolean {
  return as === 'history' || (as === undefined && beginning.slice(0, 2).some((line) => BEGINNING.test(line)));
}

/** Unless a speed is given, a history is sped up to fit into this much virtual time. */
const RUN_US = 60 * US_PER_SECOND;
/** Extra time at the end, so that the last operations can complete. */
const GRACE_US = US_PER_SECOND;
/** The spacing of events in a history that has no timestamps. */
const SPACING_US = 10_000;
/**
 * If the first timestamp is later than this, the timestamps must be absolute times, since no test waits an hour for its
 * first event.
 */
const LATE_US = 3_600 * US_PER_SECOND;
const SKIPPED_SHOWN_MAX = 5;

/** Imports a Jepsen history. The resulting scenario replays its faults and operations. */
export async function importHistory(
  text: AsyncIterable<string>,
  file: string,
  flags: ImportOptions,
): Promise<Imported> {
  const pieces: string[] = [];
  for await (const piece of text) pieces.push(piece);
  const read = readHistory(pieces, { file: shown(file) });
  const history = withTimes(read.history);
  const scenario = scenarioNamed(flags.scenario);
  if (scenario.kind === 'experiment')
    throw new UsageError('option', `${flags.scenario} is an experiment, so its faults cannot be replaced`);
  const whole = history.at(-1)!.time;
  const from = flags.from ?? 0;
  if (from > whole) throw new UsageError('option', 'the history ends before --from');
  const length = Math.min(whole - from, flags.for ?? Infinity);
  const speed = flags.speed ?? Math.max(1, length / RUN_US);
  const named = /^\d+$/.test(flags.nodes) ? undefined : flags.nodes.split(',');
  const { protocol, input } = scenario;
  const asks = input.clients;
  const relived = reliveHistory(history, { ...(named && { nodes: named }), from, length, speed, protocol });
  const { faults, script, nodes } = relived;
  const untold = relived.untold.map(({ at, why }) => ({ line: read.lineOf(at), why }));
  const until = Math.round(length / speed) + GRACE_US;
  const clients = new Set(script.map(({ client }) => client)).size;
  const description = `${counted(faults.length, 'fault')} and ${counted(script.length, 'operation')} in ${formatDuration(until)}`;
  return {
    summary: { format: read.format, events: history.length, faults: faults.length, operations: script.length, untold },
    screen: () =>
      [
        `${shown(file)}   ${read.format}`,
        `  operations   ${script.length} from ${clients} clients, over ${formatDuration(length)}`,
        `  faults       ${kindsOf(faults)}`,
        ...skippedLines(untold),
      ].join('\n'),
    toScenario: () => ({
      comment: nodes.filter(([ours, its]) => ours !== its).map(([ours, its]) => `${ours} is ${its}`),
      changes: {
        summary: `Replays the faults and operations in ${shown(file)}.`,
        nodes: named?.length ?? Math.max(Number(flags.nodes), nodes.length),
        until: `${until / 1_000} ms`,
        // Keep the client settings, but take all operations from the script.
        ...(asks && { clients: { ...asks, operationsMax: 0 } }),
        script,
        faults,
      },
      description,
      notes: [],
    }),
  };
}

/**
 * Normalizes timestamps so that they start near zero. Jepsen measures time from the start of the test, while other
 * tools use the Unix epoch. A history without timestamps has event indices in place of times, so its events are spaced
 * evenly.
 */
function withTimes(history: History): History {
  const [first] = history as readonly [History[number]];
  if (history.at(-1)!.time <= history.length)
    return history.map((event, place) => ({ ...event, time: place * SPACING_US }));
  return first.time < LATE_US ? history : history.map((event) => ({ ...event, time: event.time - first.time }));
}

function kindsOf(faults: RelivedHistory['faults']): string {
  const counts = new Map<string, number>();
  for (const { do: kind } of faults) counts.set(kind, (counts.get(kind) ?? 0) + 1);
  return counts.size === 0 ? 'none' : [...counts].map(([kind, count]) => `${kind} ×${count}`).join(', ');
}

function skippedLines(untold: readonly { readonly line: number; readonly why: string }[]): string[] {
  const shownOnes = untold.slice(0, SKIPPED_SHOWN_MAX).map(({ line, why }) => `  skipped      line ${line}: ${why}`);
  const more = untold.length - shownOnes.length;
  return more === 0 ? shownOnes : [...shownOnes, `               and ${more} more`];
}
