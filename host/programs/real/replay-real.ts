import { UsageError } from '../../../base/errors.js';
import type { Fault, Intervention, Micros } from '../../../engine/index.js';
import { copiesOf } from '../../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { US_PER_MS } from '../../../engine/time.js';
import type { RunOptions, Scenario, Settings } from '../../../harness/index.js';
import { PURPOSE } from '../../../harness/run/purpose.js';
import { simulationConfig } from '../../../harness/run/run.js';
import type { RealAttempt, RealReport } from '../../../analysis/report/json/real-report.js';
import { fileLines } from '../../../analysis/report/reproduce.js';
import { optionsOf } from '../../../analysis/diagnosis/repro/run-repro.js';
import { loadRepro } from '../../workers/jobs/replay-job.js';
import { reportOf } from '../../workers/jobs/report-of.js';
import { loadScenario } from '../../input/loading/load.js';
import { RealRun, type RealOutcome } from './real-run.js';
import { isReal, simulateReference, type SimulatedReference } from './simulated-reference.js';
import { missedIn, neverApplied } from './unapplied.js';
import { asBlockingWork } from '../../input/blocking-work.js';
import { withDrawnTimes } from '../../../harness/swarm/drawn-times.js';

/** Shrinking ends a run just after its violation, and real processes are a little later. */
const EXTRA_TIME: Micros = 500 * US_PER_MS;
/**
 * A real process acts last in an instant, but a simulated one starts before the faults at time 0, and handles a message
 * before a fault that the message triggers. These faults are therefore delayed by this time.
 */
const NEXT_INSTANT: Micros = 1;

export interface RealReplay {
  /** The repro's path, or `-`. */
  readonly file: string;
  readonly text: string;
  readonly settings: Settings | undefined;
  readonly runs: number;
  /** Receives the trace of the first run that fails in the same way, or else of the last run. */
  readonly traceFile: string | undefined;
  readonly signal: AbortSignal;
  /** @param done the fraction of the current run's time that has passed */
  progress(attempts: readonly RealAttempt[], done: number): void;
}

/**
 * Runs a repro several times on real processes, and counts how often its check fails.
 *
 * @throws UsageError if the repro has no programs, or a process cannot be started
 */
export async function replayOnRealProcesses(replay: RealReplay): Promise<RealReport> {
  const { file, runs, traceFile, signal } = replay;
  signal.throwIfAborted();
  if (process.platform === 'win32') throw new UsageError('real', '--real needs POSIX signals', 'run it in WSL');
  const { repro, scenario: original } = await asBlockingWork(() =>
    loadRepro(file, replay.text, replay.settings, loadScenario),
  );
  refuseRecording(original);
  const reference = await asBlockingWork(() => referenceOfPrograms(original, optionsOf(repro)));
  const { scenario, options } = forRealTime(original, optionsOf(repro), reference);
  const config = simulationConfig(scenario, options);
  const property = repro.property ?? reference.run.violations[0]?.property ?? null;
  const mayDiffer = replay.settings !== undefined && property === 'no-exceptions';
  const expected = mayDiffer ? await asBlockingWork(() => failuresAsStored(replay)) : reference.failures;
  const always = neverApplied(reference, config);
  const notApplied = new Map<string, RealReport['notApplied'][number]>();
  const attempts: RealAttempt[] = [];
  let shown: RealOutcome | undefined;
  while (attempts.length < runs) {
    const outcome = await new RealRun(reference, signal).run(
      scenario,
      { ...options, ...PURPOSE.verdict, trace: traceFile === undefined ? 'off' : 'events' },
      (time) => replay.progress(attempts, Math.min(1, time / scenario.until)),
    );
    if (!attempts.some((attempt) => attempt.outcome === 'same')) shown = outcome;
    attempts.push(attemptOf(outcome, property, expected));
    for (const [what, why] of new Map([
      ...always,
      ...outcome.skipped,
      ...missedIn(outcome.run.result, reference, config),
    ]))
      notApplied.set(what, { what, why, runs: (notApplied.get(what)?.runs ?? 0) + 1 });
  }
  const written =
    traceFile === undefined
      ? undefined
      : reportOf(
          shown!.run,
          repro.settings ?? {},
          'events',
          { traceFile, colour: false, columns: 100 },
          fileLines(traceFile),
        );
  const failed = attempts.filter(({ outcome }) => outcome === 'same').length;
  const isClean = notApplied.size === 0 && attempts.every(({ outcome }) => outcome === 'passed');
  const real = new Map(
    reference.launches
      .filter(isReal)
      .map(({ host, program }) => [host.name, program.realServer?.command ?? program.name]),
  );
  return {
    kind: 'real',
    file,
    scenario: scenario.name,
    property,
    failsInSimulation: reference.run.violations.some((violation) => violation.property === property),
    verdict: failed > 0 ? 'confirmed' : isClean ? 'not-reproduced' : 'inconclusive',
    runs,
    failed,
    attempts,
    notApplied: [...notApplied.values()],
    processes: Object.fromEntries(real),
    simulatedNodes: copiesOf(config).flatMap(({ nodes }) => nodes.filter((node) => !real.has(node))),
    nodeVersion: process.version,
    files: [...(written?.files ?? [])],
  };
}

async function referenceOfPrograms(scenario: Scenario, options: RunOptions): Promise<SimulatedReference> {
  if ((nodeKindOf(scenario.protocol).files ?? []).length > 0) {
    const reference = await simulateReference(scenario, options);
    if (reference.launches.some(isReal)) return reference;
    const hint = "for nodes that speak Maelstrom's protocol, use: splitbrain maelstrom --real-time";
    throw new UsageError('real', `--real cannot run any program of ${scenario.name} as a real process`, hint);
  }
  const message = `--real runs programs as real processes, but the scenario ${scenario.name} has no program files`;
  throw new UsageError('real', message, 'replay it without --real');
}

/** `--set` can make the simulation throw another exception, which is not the failure of the repro. */
async function failuresAsStored({ file, text }: RealReplay): Promise<SimulatedReference['failures']> {
  const { repro, scenario } = await loadRepro(file, text, undefined, loadScenario);
  return (await simulateReference(scenario, optionsOf(repro))).failures;
}

/** Adapts the parts of a repro that rely on steps taking no time, or on the numbers of events. */
function forRealTime(
  scenario: Scenario,
  options: RunOptions,
  { run }: SimulatedReference,
): { scenario: Scenario; options: RunOptions } {
  const delayed = (fault: Fault): Fault => ({
    ...fault,
    ...(fault.at === 0 && { at: NEXT_INSTANT }),
    ...(fault.when?.delivered !== undefined && { after: Math.max(fault.after ?? 0, NEXT_INSTANT) }),
  });
  const { faults = [] } = withDrawnTimes(scenario, options.seed);
  const trace = run.result.trace!;
  const timed = ({ afterEvent, ...rest }: Intervention): Intervention =>
    (afterEvent === undefined
      ? rest
      : {
          ...rest,
          afterTime: afterEvent < 1 ? 0 : trace.event(Math.min(afterEvent, trace.length)).time,
        }) as Intervention;
  return {
    scenario: { ...scenario, until: scenario.until + EXTRA_TIME, faults: faults.map(delayed) },
    options: {
      ...options,
      faults: (options.faults ?? []).map(delayed),
      interventions: (options.interventions ?? []).map(timed),
    },
  };
}

function attemptOf(
  { run, failures }: RealOutcome,
  property: string | null,
  expected: ReadonlySet<string>,
): RealAttempt {
  const same = run.violations.find((violation) => violation.property === property);
  const violation = same ?? run.violations[0];
  if (violation === undefined)
    return { outcome: run.verdict === 'ok' ? 'passed' : 'undecided', message: run.undecided, timeUs: null };
  // If no process failed in either run, the exception is that of a simulated protocol.
  const isOtherError =
    property === 'no-exceptions' &&
    (expected.size > 0 || failures.length > 0) &&
    !failures.some((failure) => expected.has(failure));
  const outcome = same === undefined || isOtherError ? 'different' : 'same';
  return { outcome, message: violation.message, timeUs: violation.time ?? null };
}

function refuseRecording({ protocol }: Scenario): void {
  if (nodeKindOf(protocol).recordedStates !== undefined)
    throw new UsageError(
      'real',
      "--real cannot restore a recording's files, clock and data on real processes",
      "send the repro's requests concurrently in one of the application's own tests",
    );
}
