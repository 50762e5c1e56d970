import { UsageError, type Micros } from '../../../engine/index.js';
import { US_PER_SECOND } from '../../../engine/time.js';
import { compareService } from '../../../analysis/failure-logs/jepsen/compare-service.js';
import type { RelivedHistory } from '../../../analysis/failure-logs/jepsen/history-scenario.js';
import type { IncidentTimeline } from '../../../analysis/failure-logs/jepsen/incident-timeline.js';
import type { ScenarioInput } from '../../../harness/index.js';
import { incidentLines } from '../../../analysis/report/text/incident-lines.js';
import { counted, durationText, prose } from '../../../analysis/report/text/layout.js';
import type { Terminal } from '../../../analysis/report/text/terminal.js';
import { writeOutput } from '../../output/write-output.js';
import type { Executor } from '../../workers/pool/executor.js';
import { DEFAULT_BASE } from './base-scenario.js';
import type { ImportOptions } from './import-options.js';
import type { Compared } from './imported.js';

/** A longer replay takes more than some seconds, so it runs only on request. */
const UNASKED_LENGTH_MAX = 2 * 3_600 * US_PER_SECOND;
const UNASKED_OPERATIONS_MAX = 200_000;

/** A history, and the changes that make the base scenario replay it. */
export interface HistoryReplay {
  readonly relived: RelivedHistory;
  readonly changes: Partial<ScenarioInput>;
  readonly protocol: string;
  /** The length of the replayed window, in the scenario's time. */
  readonly length: Micros;
  readonly hasTimes: boolean;
}

/**
 * Runs the replay of a history, and compares its service with the recorded one. Writes the figure if the flags ask for it.
 *
 * @throws UsageError if the flags ask for a comparison that is impossible
 */
export async function compareReplay(
  replay: HistoryReplay,
  flags: ImportOptions,
  executor: Executor,
): Promise<Compared> {
  const isAsked = flags.compare === true || flags.figure !== undefined;
  try {
    if (!isAsked && (replay.length > UNASKED_LENGTH_MAX || replay.relived.script.length > UNASKED_OPERATIONS_MAX))
      return notCompared('the history is long; pass --compare, or select a part with --from and --for');
    return await compared(replay, flags, executor);
  } catch (error) {
    // The summary and the scenario are useful even if the replay cannot run.
    if (isAsked || !(error instanceof UsageError)) throw error;
    return notCompared(error.message);
  }
}

function notCompared(why: string): Compared {
  return { summary: {}, lines: (terminal) => prose('not compared', why, terminal), written: [] };
}

async function compared(replay: HistoryReplay, flags: ImportOptions, executor: Executor): Promise<Compared> {
  const { relived, protocol, length, hasTimes } = replay;
  if (!hasTimes)
    throw new UsageError('record', 'the history has no times, so it has no timeline', 'import history.edn');
  if (relived.recorded.length === 0)
    throw new UsageError('record', 'the history has no requests of clients to compare');
  const { scenario: target = DEFAULT_BASE, seed = '1', from: offset = 0, speed = 1, outageAfter, figure } = flags;
  const { requests: administrator, times } = relived.membership;
  // Properties are functions, which cannot be sent to a worker.
  const { properties: _, ...changes } = replay.changes;
  const administration = [...new Set(administrator.map(({ request }) => request))];
  const run = await executor.submit({ kind: 'replayed-service', target, changes, seed, administration });
  const changeLane = { kind: 'membership', node: null, periods: times.map((time) => ({ from: time, to: time })) };
  const lanes = times.length === 0 ? relived.lanes : [...relived.lanes, changeLane];
  const disturbedAt = Math.min(...lanes.map(({ periods }) => periods[0]!.from));
  const until = Math.min(length, run.stoppedAt ?? length);
  const service = compareService(relived.recorded, run.requests, { disturbedAt, until, outageAfter });
  if (service === null) throw new UsageError('record', `the replay on ${protocol} has no requests to compare`);
  const { partitions, nemesis } = relived;
  const timeline: IncidentTimeline = {
    protocol,
    seed,
    until: length,
    offset,
    speed,
    lanes,
    partitions,
    nemesis,
    service,
  };
  if (figure !== undefined) {
    const { incidentFigure } = await import('../../../analysis/report/html/incident-figure.js');
    writeOutput(figure, [incidentFigure(timeline)], { kind: 'import' });
  }
  const { changesAcknowledged, stoppedAt, digest } = run;
  const unsent = relived.script.length - run.requests.length;
  const remarks = [
    unsent > 0 &&
      stoppedAt === null &&
      `the replay's clients fell behind, and never sent the last ${counted(unsent, 'request')}; a base scenario with shorter latencies or timeouts would keep up`,
    changesAcknowledged < times.length &&
      `the replay acknowledged only ${changesAcknowledged} of ${counted(times.length, 'change')} of membership, so its members may differ from the recorded ones`,
    stoppedAt !== null && `the replay ended early, at ${durationText(stoppedAt)}; run the scenario to see why`,
  ].filter((remark) => remark !== false);
  return {
    summary: { comparison: { protocol, seed, digest, ...service, changesAcknowledged, stoppedAt, faults: lanes } },
    lines: (terminal: Terminal) => [
      ...incidentLines(timeline, terminal),
      ...remarks.flatMap((remark) => prose('warning', remark, terminal)),
    ],
    written: figure === undefined ? [] : [['wrote', figure]],
  };
}
