import type {
  GenericZooControl,
  GenericZooReport,
  GenericZooRow,
} from '../../../analysis/report/json/generic-zoo-report.js';
import { genericZooSummary } from '../../../analysis/report/json/generic-zoo-summary.js';
import type { FrontPart } from '../../../scenarios/shared/front-parts.js';
import { whyNotBehind } from '../../../scenarios/shared/generic-scenarios.js';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { UNREACHABLE_BUGS } from '../../../analysis/search/benchmark/unreachable-bugs.js';
import type { SubmitOptions } from '../../workers/pool/executor.js';
import { hasThreadClock } from '../../workers/pool/thread-time.js';
import { onCluster, runTask, type Task, type TaskOptions } from '../task.js';
import { mapSpecimens, type Specimen } from './zoo.js';

export interface GenericZooPlan {
  readonly seed: string;
  /** The CPU seconds after which a bug counts as missed. */
  readonly seconds: number;
  /** The number of failures after which a measurement stops. */
  readonly campaigns: number;
  /** The number of seeds for each protocol without bugs. */
  readonly controls: number;
  /** The component to put in front of each protocol. The bare protocol is then the baseline. */
  readonly behind?: FrontPart;
}

/** Measures the CPU time to find each reachable bug from its protocol's generic scenario, and runs the controls. */
export function runGenericZoo(
  specimens: readonly Specimen[],
  plan: GenericZooPlan,
  options: TaskOptions,
): Promise<GenericZooReport> {
  const begun = performance.now();
  const unreachable = specimens.flatMap((one) => {
    const needs = needsOf(one, plan);
    return needs === undefined || one.bug === null ? [] : [{ protocol: one.protocol, bug: one.bug, needs }];
  });
  const jobs = specimens.filter((one) => needsOf(one, plan) === undefined && (one.bug !== null || plan.controls > 0));
  return runTask(options, {}, async (task) => {
    const results = await mapSpecimens(jobs, onCluster(task), (one, options) => measure(one, plan, task, options));
    const rows = results.filter((result) => 'bug' in result);
    const controls = results.filter((result) => 'falseAlarms' in result);
    return {
      rows,
      controls,
      unreachable,
      summary: genericZooSummary(rows, {
        secondsMax: plan.seconds,
        hasBaseline: plan.behind !== undefined,
      }),
      planner: RUNTIME_VERSION,
      ...(plan.behind && { behind: plan.behind }),
      clock: hasThreadClock() ? 'thread' : 'elapsed',
      seed: plan.seed,
      secondsMax: plan.seconds,
      failuresMax: plan.campaigns,
      seconds: (performance.now() - begun) / 1_000,
      unfinished: jobs.length - rows.length - controls.filter(({ runs }) => runs === plan.controls).length,
      interrupted: task.signal.aborted,
    };
  });
}

function needsOf({ protocol, bug }: Specimen, { behind }: GenericZooPlan): string | undefined {
  return (bug === null ? undefined : UNREACHABLE_BUGS[protocol]?.[bug]) ?? (behind && whyNotBehind(protocol, behind));
}

/** @returns undefined if the job was cancelled before it had a result */
async function measure(
  { protocol, bug }: Specimen,
  { seed, seconds, campaigns, controls, behind }: GenericZooPlan,
  { executor }: Task,
  options: SubmitOptions,
): Promise<GenericZooRow | GenericZooControl | undefined> {
  const subject = { protocol, seed, ...(behind && { behind }) };
  if (bug === null) {
    const control = await executor.submit({ kind: 'generic-control', ...subject, seeds: controls }, options);
    return control.runs === 0 ? undefined : { protocol, ...control };
  }
  const limits = { seconds, failures: campaigns };
  const results = await executor.submit({ kind: 'generic-bug', ...subject, bug, limits }, options);
  if (results === null) return undefined;
  const [current, before = null] = results.map((result) => ({ planner: RUNTIME_VERSION, ...result }));
  return { protocol, bug, current: current!, baseline: before };
}
