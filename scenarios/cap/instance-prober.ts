import { getOrInsert } from '../../base/maps.js';
import {
  Simulation,
  UsageError,
  type HostServices,
  type Micros,
  type RunResult,
  type SimulationConfig,
} from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { formatDuration, ms } from '../../engine/time.js';
import type { Scenario } from '../../harness/schema/scenario.js';
import { shares, type Availability, type Period } from './availability.js';
import { allNodes } from './cap.js';
import { BOUND, partitionOf } from './cap-run.js';
import { CUT_DURATION, type Cut } from './cuts.js';
import type { Instance, InstanceService, Separation } from './instance-service.js';
import { RunProblems } from './run-problems.js';
import type { Safety } from './safety.js';
import { calmConfig, leadingSite, type ScenarioSubject } from './scenario-subject.js';
import { sitesOf } from './sites.js';
import type { CapTerms, CutOutcome, CutRun } from './subject.js';

/** The number of moments within an instance at which a partition begins, times the number of sites. */
const MOMENTS_BUDGET = { cheap: 48, costly: 8 } as const;
/** The time after healing in which the two sides can contradict each other. Paxos backs off for up to 6.4 s. */
const AFTERMATH = ms(7_000);
const NO_READS = shares({ asked: 0, ok: 0, failed: 0 });

/** The first instance of one seed, and the site that leads it. */
interface LedInstance extends Instance {
  readonly leadingSite: number;
}

/**
 * Measures a protocol that decides once, such as Paxos or an election. It would be served on both sides of a late
 * partition, so it gets many runs, in which the partition begins before, during or just after its first instance.
 */
export class InstanceProber implements ScenarioSubject {
  readonly terms: CapTerms;
  readonly sites: readonly (readonly string[])[];
  readonly called: readonly string[];
  readonly silent: readonly string[];
  readonly unused: ScenarioSubject['unused'];
  readonly problems: RunProblems;
  readonly baseline: CutOutcome & { readonly result: RunResult };
  private readonly instances = new Map<string, LedInstance>();

  /** @throws UsageError if no node is served without faults */
  constructor(
    private readonly scenario: Scenario,
    kind: CapTerms['kind'],
    private readonly safety: Safety,
    private readonly service: InstanceService,
    seed: string,
    private readonly host: HostServices,
  ) {
    this.terms = { kind, safety: safety.name, service: service.says };
    this.sites = sitesOf(scenario, service.nodes);
    this.unused = service.usesScript ? ['faults'] : ['faults', 'script'];
    this.problems = new RunProblems(safety.invariants);
    const { from, to, served } = this.instanceOf(seed);
    this.called = served;
    this.silent = service.nodes.filter((node) => !served.includes(node));
    this.baseline = this.run(seed, { from, to: to + service.measuringTime, groups: [service.nodes] }, []);
    if (served.length > 0) return;
    const cause = this.problems.all[0];
    throw new UsageError(
      'cap',
      `${scenario.name}: even without faults, no node ${service.says} within ${formatDuration(service.horizon)}${cause ? ` (${cause})` : ''}`,
      'cap leaves out the faults; if the nodes start slowly, raise until and clients.start',
    );
  }

  get noFault(): Availability {
    return this.baseline.served(allNodes(this.called.length), BOUND);
  }

  leader(seed: string): number {
    return this.instanceOf(seed).leadingSite;
  }

  blindness(): string | undefined {
    return this.safety.blindness(this.baseline.result);
  }

  partitioned(seed: string, { sides: siteSides, oneWay }: Cut): CutRun[] {
    const { called, service } = this;
    const groups = siteSides.map((side) => side.flatMap((site) => this.sites[site]!));
    const endpoints = groups.map((group) => service.endpointsOf(group));
    const sides = groups.map((group) => allNodes(called.length).filter((i) => group.includes(called[i]!)));
    let isRefuted = false;
    return this.momentsOf(seed).map(({ runSeed, from }) => {
      const separation = { from, to: Math.max(from, this.instanceOf(runSeed).to) + service.measuringTime, groups };
      const partition = partitionOf(endpoints, oneWay, partitionPeriodOf(separation));
      const { result: _, ...outcome } = this.run(runSeed, separation, [partition], isRefuted);
      isRefuted ||= outcome.check(false).verdict === 'violation';
      const check: CutRun['check'] = (evidence) => {
        const judgement = outcome.check(evidence);
        const text = (): string => `${judgement.text()}\nThe partition began at ${formatDuration(from)}.`;
        return { verdict: judgement.verdict, text };
      };
      return { ...outcome, check, seed, nodes: called.length, sides, groups, oneWay };
    });
  }

  /** Returns the start of the instance, and moments just after some of its steps. The last step is always among them. */
  private momentsOf(seed: string): { readonly runSeed: string; readonly from: Micros }[] {
    const first = this.instanceOf(seed);
    const budget = MOMENTS_BUDGET[nodeKindOf(this.scenario.protocol).isCostly === true ? 'costly' : 'cheap'];
    const count = Math.min(first.steps.length, Math.ceil(budget / this.sites.length));
    const later = allNodes(count).map((i) => {
      // A new seed lets the nodes compete in another order, but it could move a leader to the other side.
      const runSeed = first.leadingSite < 0 ? `${seed}.${i + 1}` : seed;
      const { from, steps } = this.instanceOf(runSeed);
      return { runSeed, from: (steps[Math.ceil(((i + 1) * steps.length) / count) - 1] ?? from) + 1 };
    });
    return [{ runSeed: seed, from: first.from }, ...later];
  }

  private instanceOf(seed: string): LedInstance {
    return getOrInsert(this.instances, seed, () => {
      const simulation = new Simulation({ ...this.config(seed), until: this.service.horizon });
      simulation.keepProcesses();
      const instance = this.service.findInstance(simulation);
      const named = this.sites.findIndex((site) => instance.leader !== undefined && site.includes(instance.leader));
      const site = named >= 0 ? named : leadingSite(simulation, this.sites);
      return simulation.runAndExamine(false, () => ({ ...instance, leadingSite: site }));
    });
  }

  private config(seed: string): SimulationConfig {
    const sites = this.sites.map((site) => this.service.endpointsOf(site));
    return this.service.configure(calmConfig(this.scenario, { seed, host: this.host }, sites));
  }

  /** @param measuresOnly ends the run once its service has been measured, because only its safety could change later */
  private run(
    seed: string,
    separation: Separation,
    faults: NonNullable<SimulationConfig['faults']>,
    measuresOnly = false,
  ): InstanceProber['baseline'] {
    const until = measuresOnly ? separation.to : partitionPeriodOf(separation).to + AFTERMATH;
    const simulation = new Simulation({ ...this.config(seed), faults, until });
    const { result, served } = this.service.observe(simulation, separation);
    // Final checks mean nothing at an end that comes during the partition.
    const violations = measuresOnly ? result.violations.filter(({ kind }) => kind === 'safety') : result.violations;
    this.problems.note({ ...result, violations }, seed);
    const { safety } = this;
    let plainJudgement: ReturnType<Safety['judge']> | undefined;
    return {
      result,
      check: (evidence) => (evidence ? safety.judge(result, true) : (plainJudgement ??= safety.judge(result, false))),
      served: (nodes, bound) => ({
        reads: NO_READS,
        writes: served(
          nodes.map((i) => this.called[i]!),
          bound,
        ),
      }),
      operations: result.operations.length,
      probes: [],
    };
  }
}

/**
 * The partition outlasts the measurement of the service, which takes only a few seconds. Otherwise, a node that decides
 * alone after a timeout of 6 s would hear from the others first, and pass as safe.
 */
function partitionPeriodOf({ from, to }: Separation): Period {
  return { from, to: Math.max(to, from + CUT_DURATION) };
}
