import { setImmediate } from 'node:timers/promises';
import { getOrInsert } from '../../../../../base/maps.js';
import { UsageError } from '../../../../../base/errors.js';
import type { Micros } from '../../../../../engine/time.js';
import { visitPeriods } from '../../../../../analysis/failure-logs/fleet/count-group.js';
import { downSince } from '../../../../../analysis/failure-logs/fleet/fleet.js';
import type { Task } from '../../../task.js';
import { isRunError } from '../../failed-runs.js';
import type { Deployment } from '../deployment.js';
import { followSet, PLACEMENTS_PER_TURN } from '../direct-count.js';
import type { Prepared, ScenarioWriter } from '../scenario-writer.js';
import { matchesNumbers, survivorsOf, type QuorumRule, type QuorumTable, type Survivors } from './quorum-table.js';
import type { QuorumFindings, TestedQuorums } from './test-quorums.js';

/** Up to this size, a replica set whose members can change places is tested with all sets of survivors. */
const EXHAUSTIVE_MEMBERS_MAX = 6;

/** A configuration whose quorums are those that its protocol was seen to have. */
export interface Tested extends Prepared {
  readonly findings: readonly QuorumFindings[];
}

/** Tests the quorums of a study's configurations before the count relies on them. Equally large replica sets share a test. */
export class QuorumTester {
  private readonly results = new Map<string, Promise<TestedQuorums | Error>>();

  constructor(
    private readonly writer: ScenarioWriter,
    private readonly task: Task,
  ) {}

  /** @throws UsageError if the protocol's declaration is invalid */
  async test(prepared: Prepared): Promise<Tested> {
    const { traits, deployment } = prepared;
    if (traits === undefined || traits.whyNotCounted !== null) return { ...prepared, findings: [] };
    const tables = new Map<number, QuorumTable>();
    const findings: QuorumFindings[] = [];
    for (const [size, sets] of Map.groupBy(traits.quorums, ({ positions }) => positions.length)) {
      const times = await survivorTimes(deployment, sets, this.task.signal);
      // If the members only ever fail together, there is nothing to test.
      if (![...times.keys()].some((survivors) => survivors.includes('0') && survivors.includes('1'))) continue;
      const result = await this.testSize(prepared, sets[0]!, times);
      if (result instanceof Error) {
        const whyNotCounted = `the test of its quorums failed (${result.message})`;
        return { ...prepared, traits: { ...traits, whyNotCounted }, findings: [] };
      }
      findings.push(result.findings);
      if (!matchesNumbers(result.table, sets[0]!)) tables.set(size, result.table);
    }
    const quorums = traits.quorums.map((rule) => {
      const table = tables.get(rule.positions.length);
      return table === undefined ? rule : { ...rule, table };
    });
    return { ...prepared, traits: { ...traits, quorums }, findings };
  }

  private testSize(prepared: Prepared, set: QuorumRule, times: Map<Survivors, Micros>): Promise<TestedQuorums | Error> {
    const { plan, deployment } = prepared;
    const { executor, signal, progress } = this.task;
    const { placement: _placement, replacement: _replacement, ...fleet } = plan.fleet;
    const testsStartUp =
      deployment.placements > 1 && deployment.fleet.machines.some((machine) => downSince(machine, 0) !== null);
    const key = JSON.stringify([plan.protocol, plan.runSettings, fleet, testsStartUp, [...times]]);
    return getOrInsert(this.results, key, () => {
      const text = `testing the quorums of ${plan.protocol.name}`;
      progress({ stage: 'study', done: 0, total: times.size, text });
      const first = set.group * deployment.groupSize;
      const members = deployment.membersOf(1).slice(first, Math.min(deployment.nodes, first + deployment.groupSize));
      const nodes = members.length;
      const { groupSize: _groupSize, ...ofOneGroup } = deployment.plan;
      const oneGroup = { ...prepared, deployment: { ...deployment, plan: ofOneGroup, nodes, groupSize: nodes } };
      const scenario = { ...this.writer.opening(oneGroup, members), settings: plan.runSettings };
      const survivors = { size: set.positions.length, means: deployment.options.means, testsStartUp, times };
      return executor
        .submit({ kind: 'test-quorums', ...scenario, ...survivors }, { signal })
        .catch((error: unknown) => {
          const isInvalid = error instanceof UsageError && error.code === 'fault-model';
          if (signal.aborted) return new Error('interrupted');
          if (isInvalid || !isRunError(error)) throw error;
          return error;
        });
    });
  }
}

/** Returns the sets of survivors that equally large replica sets can have, each with its total time in all placements. */
export async function survivorTimes(
  deployment: Deployment,
  sets: readonly QuorumRule[],
  signal: AbortSignal,
): Promise<Map<Survivors, Micros>> {
  const { plan, fleet, options, placements, varies } = deployment;
  const times = new Map<Survivors, Micros>();
  const hasOutages = options.means !== 'slow' && fleet.machines.some(({ outages }) => outages.length > 0);
  const hasCuts = fleet.links?.some(({ cuts }) => cuts.length > 0) === true;
  if (!hasOutages && !hasCuts) return times;
  const size = sets[0]!.positions.length;
  const changesPlaces = placements > 1 || varies !== 'nothing' || plan.geography?.leader !== undefined;
  // All of them are tried, so their times do not matter.
  if (changesPlaces && size <= EXHAUSTIVE_MEMBERS_MAX)
    return new Map(Array.from({ length: 2 ** size }, (_, bits) => [bits.toString(2).padStart(size, '0'), 0]));
  for (let placement = 1; placement <= placements && !signal.aborted; placement++) {
    const members = deployment.membersOf(placement);
    for (const set of sets) {
      const { positions, share } = set;
      const { followed, sidesOf } = followSet(deployment, members, set);
      visitPeriods(followed, fleet.until, (down, length) => {
        for (const side of sidesOf(down)) {
          const survivors = survivorsOf(positions, side);
          times.set(survivors, (times.get(survivors) ?? 0) + share * length);
        }
      });
    }
    if (placement % PLACEMENTS_PER_TURN === 0) await setImmediate();
  }
  return times;
}
