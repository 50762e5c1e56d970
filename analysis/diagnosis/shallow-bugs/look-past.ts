import { UsageError, type HostServices, type Violation } from '../../../engine/index.js';
import type { MetHazard } from '../../../engine/programs/hazard.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { DEFAULT } from '../../../engine/random/choice-override.js';
import type { RunOptions, Scenario, Settings } from '../../../harness/index.js';
import type { Repro } from '../repro/repro.js';
import { executeRepro } from '../repro/run-repro.js';
import { causeIn } from '../shrink/cause.js';
import { PROCESS_FAILURE, suspectedBugs, type ObservedFailure } from './shallow-bugs.js';
import { optionsForCause } from '../../../harness/run/purpose.js';
import { AS_WRITTEN } from '../../../harness/swarm/adds-faults.js';

/** The shallow bug that a failure needs, and the campaign that it cannot stop. */
export interface WayPast {
  readonly says: string;
  /** The repro's own settings, followed by those that look past the bug. */
  readonly settings: Settings;
}

export interface LookPastTools {
  /** @throws UsageError if the scenario does not accept the settings */
  load(settings: Settings): Promise<Scenario>;
  simulate<T>(run: () => T): Promise<T>;
  readonly host: HostServices;
}

/**
 * A race that fails in a fraction p of the runs, split or not, passes the experiment with the probability
 * (p (1 - p))^3, which is below 2%.
 */
const EXPERIMENT_SEEDS = 3;
/** With this value of the choice `tcp.split`, a write is cut in the middle. */
const SPLIT_IN_HALF = 0.975;

/**
 * Finds the shallow bug that the failure of a repro needs. A suspicion counts only if the same repro no longer has that
 * failure under the settings that the report will print.
 */
export async function lookPast(repro: Repro, tools: LookPastTools): Promise<WayPast | null> {
  const scenario = await tools.load(repro.settings ?? {});
  if (nodeKindOf(scenario.protocol).boot === undefined) return null;
  const failure = await observe(scenario, repro, tools);
  if (failure === null) return null;
  const failsIn = async (tried: Scenario, varied: Repro, options: Partial<RunOptions> = {}): Promise<boolean> => {
    const run = await tools.simulate(() =>
      executeRepro(tried, varied, { ...optionsForCause(tried, repro.property), host: tools.host, ...options }),
    );
    return run.violations.some((violation) => isSameFailure(violation, failure.violation));
  };
  for (const bug of suspectedBugs(failure, repro.others === DEFAULT)) {
    const settings = { ...repro.settings, ...bug.settings, ...withoutNewFaults(scenario, bug.settings) };
    const past = await tools.load(settings).catch(ignoreRefusal);
    if (past === null || (await failsIn(past, repro))) continue;
    const reseeded = bug.needsExperiment === true ? withOtherSeeds(repro) : [];
    let isConfirmed = true;
    for (const varied of reseeded)
      isConfirmed &&=
        (await failsIn(scenario, varied, { choices: { revise: splitAll } })) && !(await failsIn(past, varied));
    if (isConfirmed) return { says: bug.says, settings };
  }
  return null;
}

async function observe(scenario: Scenario, repro: Repro, tools: LookPastTools): Promise<ObservedFailure | null> {
  const met: MetHazard[] = [];
  const host = { ...tools.host, onHazard: (hazard: MetHazard) => void met.push(hazard) };
  const run = await tools.simulate(() =>
    executeRepro(scenario, repro, { ...optionsForCause(scenario, repro.property), host, trace: 'events' }),
  );
  const [violation] = run.violations;
  if (violation === undefined) return null;
  // The run may have been continued, to tell late service from none.
  return { run, violation, hazards: met.filter(({ time }) => time <= run.result.virtualTime) };
}

/** A key of `swarm` would turn the fuzzer's faults on in a scenario that has none. */
function withoutNewFaults({ swarm }: Scenario, settings: Settings): Settings {
  const addsSwarm = swarm === undefined && Object.keys(settings).some((key) => key.startsWith('swarm.'));
  return addsSwarm ? { 'swarm.strategies': AS_WRITTEN } : {};
}

function withOtherSeeds({ overrides: _, others: __, ...repro }: Repro): Repro[] {
  return Array.from({ length: EXPERIMENT_SEEDS }, (___, i) => ({ ...repro, seed: `${repro.seed}/${i}` }));
}

function splitAll(value: number, stream: string): number {
  return stream.startsWith('tcp.split ') ? SPLIT_IN_HALF : value;
}

/** A parser's message depends on where its input ends, so a process that fails at the same line has the same failure. */
function isSameFailure(violation: Violation, original: Violation): boolean {
  const { property } = original;
  if (violation.property !== property) return false;
  if (property !== PROCESS_FAILURE) return true;
  const [frame] = violation.stack ?? [];
  const [originalFrame] = original.stack ?? [];
  if (frame !== undefined && frame.file === originalFrame?.file && frame.line === originalFrame.line) return true;
  return frame === undefined && causeIn(property, violation.message) === causeIn(property, original.message);
}

function ignoreRefusal(error: unknown): null {
  if (error instanceof UsageError) return null;
  throw error;
}
