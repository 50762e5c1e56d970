import { basename } from 'node:path';
import { readHistory } from '../../../checkers/index.js';
import { formatDuration, UsageError, type History } from '../../../engine/index.js';
import { US_PER_SECOND } from '../../../engine/time.js';
import { counted } from '../../../analysis/report/text/layout.js';
import {
  scenarioOfHistory,
  type HistoryReplayOptions,
  type RelivedHistory,
} from '../../../analysis/failure-logs/jepsen/history-scenario.js';
import { shown } from '../../input/files/files.js';
import type { Scenario } from '../../../harness/index.js';
import { compareReplay } from './compare-replay.js';
import { historyScreen } from './history-screen.js';
import type { HistoryReport } from './import-report.js';
import type { ImportOptions } from './import-options.js';
import type { Imported } from './imported.js';
import { replayChanges } from './replay-changes.js';

/** Matches the start of a Jepsen history in EDN, JSON or log format. */
const BEGINNING =
  /^\s*\[?\s*(\{\s*:|#jepsen|\{.*"(process":|type":\s*":?(invoke|ok|fail|info)".*"(f|value)":|(f|value)":.*"type":\s*":?(invoke|ok|fail|info)"))|\bjepsen\.(print|util)|^(\d+|:nemesis)\s+:(invoke|ok|fail|info)\b/;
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

/** Imports a Jepsen history. The resulting scenario replays its faults and operations. */
export async function importHistory(
  text: AsyncIterable<string>,
  file: string,
  flags: ImportOptions,
  base: Scenario,
): Promise<Imported> {
  const pieces: string[] = [];
  for await (const piece of text) pieces.push(piece);
  const read = readHistory(pieces, { file: shown(file) });
  // The readers give an event without a timestamp its index as the time.
  const hasTimes = read.history.some(({ time }) => time > read.history.length);
  const history = hasTimes ? fromStart(read.history) : evenlySpaced(read.history);
  const whole = history.reduce((latest, { time }) => Math.max(latest, time), 0);
  const { from = 0, speed = 1 } = flags;
  if (from > whole) throw new UsageError('option', 'the history ends before --from');
  const length = Math.min(whole - from, flags.for ?? Infinity);
  const { protocol } = base;
  const relived = scenarioOfHistory(history, { ...wantedNodes(flags), from, length, speed, protocol });
  const { faults, script, nodes, nemesis, membership } = relived;
  const scenarioLength = Math.round(length / speed);
  const until = scenarioLength + GRACE_US;
  const replay = replayChanges(relived, base, until);
  const changes = { summary: `Replays the faults and operations in ${basename(file)}.`, ...replay.changes };
  const notes = [...timeNotes(hasTimes, speed), ...replay.notes];
  const summary: HistoryReport = {
    format: read.format,
    events: history.length,
    faults: faults.length,
    operations: script.length,
    recorded: relived.invoked,
    hasTimes,
    untold: relived.untold.map(({ at, why }) => ({ line: read.lineOf(at), why })),
    nemesis,
    membershipChanges: membership.requests.length,
    crashedSeconds: secondsOf('crash', relived),
    pausedSeconds: secondsOf('pause', relived),
    unexplainedStarts: relived.unexplainedStarts,
  };
  return {
    kind: 'history',
    summary,
    screen: () => historyScreen(shown(file), summary, relived, length),
    compare: (executor) =>
      compareReplay({ relived, changes, protocol: protocol.name, length: scenarioLength, hasTimes }, flags, executor),
    toScenario: () => ({
      comment: [...nodes.filter(([ours, its]) => ours !== its).map(([ours, its]) => `${ours} is ${its}`), ...notes],
      changes,
      description: `${counted(faults.length, 'fault')} and ${counted(script.length, 'operation')} in ${formatDuration(until)}`,
      notes,
    }),
  };
}

function wantedNodes({ nodes }: ImportOptions): Pick<HistoryReplayOptions, 'nodes' | 'count'> {
  if (nodes === undefined) return {};
  return /^\d+$/.test(nodes) ? { count: Number(nodes) } : { nodes: nodes.split(',') };
}

/** Returns the time for which nodes have a fault of this kind, summed over the nodes. */
function secondsOf(kind: string, { lanes }: RelivedHistory): number {
  const periods = lanes.flatMap((lane) => (lane.kind === kind ? lane.periods : []));
  return periods.reduce((sum, { from, to }) => sum + to - from, 0) / US_PER_SECOND;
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
