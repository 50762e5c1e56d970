import type { HostServices } from '../../../engine/index.js';
import type { FrontPart } from '../../../scenarios/shared/front-parts.js';
import { genericScenario } from '../../../scenarios/shared/generic-scenarios.js';
import type { Scenario } from '../../../harness/index.js';
import {
  runControl,
  timeToFailure,
  type BenchmarkHost,
  type RunSeed,
} from '../../../analysis/search/benchmark/time-to-failure.js';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { seedSeries } from '../../tasks/campaign/seeds.js';
import { SHARED, type Job, type JobResults } from '../pool/jobs.js';
import { hasThreadClock, threadCpuNs } from '../pool/thread-time.js';

type Behind = { readonly behind?: FrontPart };
type BugJob = Extract<Job, { kind: 'generic-bug' }> & Behind;
type ControlJob = Extract<Job, { kind: 'generic-control' }> & Behind;

/** The services of the worker that runs the job. */
interface WorkerServices {
  readonly host: HostServices;
  /** The memory through which the main thread cancels the job. */
  readonly shared: Int32Array;
  /** Called with the number of seeds run so far. */
  readonly onSeeds: (seeds: number) => void;
}

const WARM_UP_MS = 500;
/** Confirming a failure uses the recorded execution mode, so one in this many warm-up runs uses that mode too. */
const WARM_UP_RECORDED_EVERY = 5;
const PROGRESS_INTERVAL_MS = 250;

/** The scenarios whose code this thread has already compiled. */
const warmed = new Set<string>();

/** Measures one bug, first behind a part if the job names one. Returns null if the job was cancelled. */
export function executeGenericBug(job: BugJob, services: WorkerServices): JobResults['generic-bug'] {
  const clocks = clocksOf(services);
  const fronts = job.behind === undefined ? [undefined] : [job.behind, undefined];
  const scenarios = fronts.map((front) => genericScenario(job.protocol, front)!);
  for (const scenario of scenarios) warmUp(scenario, services.host, clocks);
  const results = scenarios.map((scenario) => timeToFailure(seedRunner(scenario, job, services), job.limits, clocks));
  return results.every((result) => result !== null) ? results : null;
}

export function executeGenericControl(job: ControlJob, services: WorkerServices): JobResults['generic-control'] {
  return runControl(
    seedRunner(genericScenario(job.protocol, job.behind)!, job, services),
    job.seeds,
    clocksOf(services),
  );
}

function clocksOf({ host, shared }: WorkerServices): BenchmarkHost {
  const now = (): number => host.now!();
  // The CPU time of the process is no substitute for a thread clock, because it includes the other workers.
  const cpuMs = hasThreadClock() ? (): number => threadCpuNs() / 1e6 : now;
  return { now, cpuMs, stopped: () => Atomics.load(shared, SHARED.stop) === 1 };
}

function warmUp(scenario: Scenario, host: HostServices, clocks: BenchmarkHost): void {
  if (warmed.has(scenario.name)) return;
  const endMs = clocks.cpuMs() + WARM_UP_MS;
  for (let run = 0; clocks.cpuMs() < endMs; run++) {
    if (clocks.stopped()) return;
    fuzzSeed(scenario, `warm-up-${run}`, { settings: {}, host, both: run % WARM_UP_RECORDED_EVERY === 0 });
  }
  warmed.add(scenario.name);
}

function seedRunner(scenario: Scenario, job: BugJob | ControlJob, { host, onSeeds }: WorkerServices): RunSeed {
  const { prefix, first } = seedSeries(job.seed);
  const options = { settings: {}, host, ...('bug' in job && { bug: job.bug }) };
  let reportedAt = host.now!();
  return (index) => {
    if (host.now!() - reportedAt > PROGRESS_INTERVAL_MS) {
      onSeeds(index);
      reportedAt = host.now!();
    }
    return fuzzSeed(scenario, `${prefix}${first + index}`, options);
  };
}
