import { basename } from 'node:path';
import { readHistory } from '../../../checkers/index.js';
import { formatDuration, UsageError, US_PER_SECOND, type History } from '../../../engine/index.js';
import { counted } from '../../../report/text/layout.js';
import { scenarioOfHistory, type RelivedHistory } from '../../../failure-logs/jepsen/history-scenario.js';
import { shown } from '../../input/files/files.js';
import type { Scenario } from '../../../harness/index.js';
import { DEFAULT_NODES, type Imported, type ImportOptions } from './imported.js';

/** Matches the start of a Jepsen history in EDN, JSON or log format. */
const BEGINNING =
  /^\s*\[?\s*(\{\s*:|#jepsen|\{.*"(process":|type":\s*":?(invoke|ok|fail|info)".*"(f|value)":|(f|value)":.*"type":\s*":?(invoke|ok|fail|info)"))|\bjepsen\.util|^(\d+|:nemesis)\s+:(invoke|ok|fail|info)\b/;
const OUTAGE_FIELD = /^\s*\[?\s*\{[^{[]*"(start\w*|down\w*|host\w*|state|status)":/;
const INVOCATION = /"type":\s*":?invoke"/;
const BEGINNING_CHARS = 2_000;

/** True if the text is the start of a history. A failure log in JSON may also have a field named `type`. */
export function isHistory(text: string, { as, columns, records }: ImportOptions): boolean {
  if ((as ?? columns ?? records) !== undefined) return as === 'history';
  const lines = text.trimStart().split(/\n\s*/, 2);
  return lines
    .map((line) => line.slice(0, BEGINNING_CHARS))
    .some((line) => BEGINNING.test(line) && (!OUTAGE_FIELD.test(line) || INVOCATION.test(line)));
}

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
  { protocol, input }: Scenario,
): Promise<Imported> {
  const pieces: string[] = [];
  for await (const piece of text) pieces.push(piece);
  const read = readHistory(pieces, { file: shown(file) });
  // The readers give an event without a timestamp its index as the time.
  const hasTimes = read.history.some(({ time }) => time > read.history.length);
  const history = hasTimes ? fromStart(read.history) : evenlySpaced(read.history);
  const whole = history.reduce((latest, { time }) => Math.max(latest, time), 0);
  const from = flags.from ?? 0;
  if (from > whole) throw new UsageError('option', 'the history ends before --from');
  const length = Math.min(whole - from, flags.for ?? Infinity);
  const { speed = 1 } = flags;
  const { nodes: wanted = DEFAULT_NODES } = flags;
  const named = /^\d+$/.test(wanted) ? undefined : wanted.split(',');
  const asks = input.clients;
  const relived = scenarioOfHistory(history, { ...(named && { nodes: named }), from, length, speed, protocol });
  const { faults, script, nodes } = relived;
  const untold = relived.untold.map(({ at, why }) => ({ line: read.lineOf(at), why }));
  const until = Math.round(length / speed) + GRACE_US;
  const clients = new Set(script.map(({ client }) => client)).size;
  const description = `${counted(faults.length, 'fault')} and ${counted(script.length, 'operation')} in ${formatDuration(until)}`;
  const notes = timeNotes(hasTimes, speed);
  return {
    kind: 'history',
    summary: {
      format: read.format,
      events: history.length,
      faults: faults.length,
      operations: script.length,
      hasTimes,
      untold,
    },
    screen: () =>
      [
        `${shown(file)}   ${read.format}`,
        `  operations   ${script.length} from ${clients} clients${hasTimes ? `, over ${formatDuration(length)}` : ''}`,
        ...(hasTimes ? [] : ['  times        none: the file has only the order of the events']),
        `  faults       ${kindsOf(faults)}`,
        ...skippedLines(untold),
      ].join('\n'),
    toScenario: () => ({
      comment: [...nodes.filter(([ours, its]) => ours !== its).map(([ours, its]) => `${ours} is ${its}`), ...notes],
      changes: {
        summary: `Replays the faults and operations in ${basename(file)}.`,
        nodes: named?.length ?? Math.max(Number(wanted), nodes.length),
        until: `${until / 1_000} ms`,
        // Keep the client settings, but take all operations from the script.
        ...(asks && { clients: { ...asks, operationsMax: 0 } }),
        script,
        faults,
      },
      description,
      notes,
    }),
  };
}

/** Moves absolute timestamps to zero. Jepsen measures time from the start of the test, other tools from 1970. */
function fromStart(history: History): History {
  const [first] = history as readonly [History[number]];
  return first.time < LATE_US ? history : history.map((event) => ({ ...event, time: event.time - first.time }));
}

function evenlySpaced(history: History): History {
  return history.map((event, index) => ({ ...event, time: index * SPACING_US }));
}

/** Says so if the times in the scenario are not those of the history. */
function timeNotes(hasTimes: boolean, speed: number): string[] {
  if (hasTimes)
    return speed === 1 ? [] : [`the history is replayed ${speed} times faster, but the protocol's timeouts are not`];
  const spacing = formatDuration(Math.round(SPACING_US / speed));
  return [
    `the history has no times, so its events are placed ${spacing} apart; for the real times, import history.edn or jepsen.log`,
  ];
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
