import { canonical, sameValue } from '../../checkers/values.js';
import {
  Simulation,
  UsageError,
  type ClientsConfig,
  type Distribution,
  type HostServices,
  type Micros,
  type RunResult,
  type ScriptedOperation,
  type SimulationConfig,
} from '../../engine/index.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { US_PER_SECOND } from '../../engine/time.js';
import { editAdvice } from '../../harness/wording/edit-advice.js';
import type { Scenario } from '../../harness/schema/scenario.js';
import { availability, pinnedOperationsOf, type Availability, type PinnedOperation } from './availability.js';
import { allNodes } from './cap.js';
import type { Cut } from './cuts.js';
import {
  BOUND,
  BOUNDS,
  CALM,
  CUT_AT,
  END,
  FAULT_FREE_END,
  HEAL_AT,
  KEYS,
  NODE_LATENCY,
  partitionOf,
  READS_EVERY,
  runToEnd,
  START,
  storeOutcome,
  type CapRun,
} from './cap-run.js';
import { contending } from './pacelc.js';
import { RunProblems } from './run-problems.js';
import type { ScenarioCheck } from './scenario-check.js';
import { callableNodes, calmConfig, leadingSite, withClients, type ScenarioSubject } from './scenario-subject.js';
import { sitesOf } from './sites.js';
import { STORE_TERMS, type CapTerms, type CutRun } from './subject.js';

const CLIENTS_PER_NODE = 4;
/** The same number of requests per second as for the built-in stores. */
const RATE_PER_NODE = 8;
/** With a longer timeout, a stalled client might send nothing while availability is measured. */
const CLOSED_LOOP_TIMEOUT_MAX = 15 * US_PER_SECOND;
const BLIND_ADVICE = '; write $unique values, and read the same keys';

interface ScenarioCapRun extends CapRun {
  readonly result: RunResult;
  /** One read of each of the first keys. */
  readonly reads: readonly ScriptedOperation[];
}

/** Runs the nodes and the operations of a store's scenario on the timeline, the network and the clients of `cap`. */
export class ScenarioProber implements ScenarioSubject {
  readonly terms: CapTerms;
  readonly sites: readonly (readonly string[])[];
  readonly called: readonly string[];
  readonly silent: readonly string[];
  /** A run without faults. */
  readonly baseline: ScenarioCapRun;
  /** True if the run without faults shows that the scenario is no store, and needs a `InstanceProber`. */
  readonly isOneShot: boolean;
  readonly problems = new RunProblems();
  readonly unused = ['faults', 'script'] as const;
  /** The delay of the whole timeline, which gives the nodes time to start. The times of probes do not include it. */
  private readonly offset: Micros;
  private readonly leaders = new Map<string, number>();

  /** @throws UsageError if the scenario cannot be measured */
  constructor(
    private readonly scenario: Scenario,
    readonly check: ScenarioCheck,
    seed: string,
    private readonly host: HostServices,
  ) {
    const { name, clients } = scenario;
    if (clients?.operations.some(({ request }) => check.covers(request)) !== true)
      throw new UsageError('cap', `${name}: cap needs reads and writes in clients.operations, got none`);
    this.terms = { ...STORE_TERMS, safety: check.property };
    this.offset = (clients.start ?? 0) + START;
    const allowed = callableNodes(scenario, seed, host);
    this.sites = sitesOf(scenario, allowed);
    const first = this.run(this.config(seed, allowed), allowed);
    // A history that does not fit the model has the more helpful error.
    const { verdict } = first.check(false);
    const sendsReads = first.probes.some(({ f }) => f === 'read');
    // The reads of a store that drops its writes never change either, but they are wrong.
    this.isOneShot = sendsReads ? verdict === 'ok' && decidesOnce(first.probes) : !check.hasReads;
    if (!this.isOneShot) this.requireAnswers(first, 'read');
    this.requireAnswers(first, 'write');
    this.called = allowed.filter((node) => first.probes.some((one) => one.node === node && one.outcome === 'ok'));
    this.silent = allowed.filter((node) => !this.called.includes(node));
    this.baseline = this.silent.length === 0 ? first : this.run(this.config(seed, this.called), this.called);
  }

  get noFault(): Availability {
    return availability(this.baseline.probes, { ...CALM, to: FAULT_FREE_END }, BOUND, allNodes(this.called.length));
  }

  blindness(): string | undefined {
    if (this.check.noticesStaleReads(this.baseline.result.history)) return undefined;
    return `the check would not notice stale reads${editAdvice(this.scenario, BLIND_ADVICE)}`;
  }

  leader(seed: string): number {
    if (!this.leaders.has(seed)) {
      const simulation = new Simulation({ ...this.config(seed, this.called), until: this.offset + CUT_AT });
      this.leaders.set(
        seed,
        simulation.runAndExamine(false, () => leadingSite(simulation, this.sites)),
      );
    }
    return this.leaders.get(seed)!;
  }

  partitioned(seed: string, cut: Cut): CutRun[] {
    const { called, offset } = this;
    const config = this.config(seed, called);
    const script = this.finalReads();
    const sides = cut.sides.map((side) => side.flatMap((site) => this.sites[site]!));
    const endpoints = sides.map((side) => withClients(side, called, CLIENTS_PER_NODE + Math.sign(script.length)));
    const run = this.run(
      {
        ...config,
        clients: { ...config.clients!, stop: offset + HEAL_AT },
        faults: [partitionOf(endpoints, cut.oneWay, { from: offset + CUT_AT, to: offset + HEAL_AT })],
        script,
        until: offset + END,
      },
      called,
    );
    const indices = sides.map((side) => allNodes(called.length).filter((i) => side.includes(called[i]!)));
    return [{ ...storeOutcome(run), seed, nodes: called.length, sides: indices, groups: sides, oneWay: cut.oneWay }];
  }

  /** See `FaultFreeRuns`. */
  atEveryNode(seed: string, latency: Distribution, isContended: boolean): CapRun {
    const config = this.config(seed, this.called, latency);
    const reads = this.baseline.reads.map(({ request }) => request);
    return this.run(isContended ? { ...config, clients: contending(config.clients!, reads) } : config, this.called);
  }

  /** See `FaultFreeRuns`. */
  atLeader(seed: string, latency: Distribution): CapRun {
    const near = this.called.filter((node) => this.sites[this.leader(seed)]?.includes(node));
    const called = near.length > 0 ? near : this.called;
    const config = this.config(seed, called, latency);
    if (near.length === 0) return this.run(config, called);
    // The delays begin with the clients, because they could otherwise change the outcome of the election.
    const slow = this.sites.map((site) => {
      const [from, to] = [site, this.sites.filter((other) => other !== site).flat()];
      const ends = { from: withClients(from, called, CLIENTS_PER_NODE), to: withClients(to, called, CLIENTS_PER_NODE) };
      return { do: 'link', ...ends, rule: { latency }, at: this.offset + START } as const;
    });
    return this.run({ ...this.config(seed, called), faults: slow }, called);
  }

  /** Builds a run without faults. Each client is in the site of its node. */
  private config(seed: string, called: readonly string[], latency = NODE_LATENCY): SimulationConfig {
    const sites = this.sites.map((site) => withClients(site, called, CLIENTS_PER_NODE));
    const config = calmConfig(this.scenario, { seed, host: this.host }, sites, latency);
    return { ...config, clients: this.clients(config.clients!, called), until: this.offset + FAULT_FREE_END };
  }

  private clients(own: ClientsConfig, called: readonly string[]): ClientsConfig {
    const { rate: _, load: __, opening: ___, operationsMax: ____, ...kept } = own;
    const operations = own.operations
      .filter(({ request, then, keep }) => this.check.covers(request) || (then ?? keep) !== undefined)
      .map((operation) => ({ ...operation, weight: 1 }));
    const waitsForReplies =
      nodeKindOf(this.scenario.protocol).hasSerialClients === true ||
      operations.some((one) => (one.then ?? one.times ?? one.ifFailed ?? one.ifUnknown) !== undefined);
    return {
      ...kept,
      count: CLIENTS_PER_NODE * called.length,
      operations,
      keys: Math.min(own.keys ?? 1, KEYS),
      skew: 0,
      think: { exponential: { mean: (US_PER_SECOND * CLIENTS_PER_NODE) / RATE_PER_NODE } },
      ...(!waitsForReplies && { rate: RATE_PER_NODE * called.length }),
      target: { nodes: called, isPinned: true },
      // A reply that is too late to count as available can still be stale.
      timeout: Math.max(BOUNDS[2], Math.min(own.timeout ?? 0, waitsForReplies ? CLOSED_LOOP_TIMEOUT_MAX : END)),
      start: this.offset + START,
      stop: this.offset + FAULT_FREE_END - BOUNDS[2],
    };
  }

  /** One more client of each node reads the keys in turn after the partition. */
  private finalReads(): ScriptedOperation[] {
    const {
      called,
      baseline: { reads },
    } = this;
    const script: ScriptedOperation[] = [];
    for (let turn = 0, at = HEAL_AT; at < END - BOUND && reads.length > 0; turn++, at += READS_EVERY) {
      const { request, args = {} } = reads[turn % reads.length]!;
      for (const i of called.keys())
        script.push({ at: this.offset + at, client: `c${CLIENTS_PER_NODE * called.length + i + 1}`, request, args });
    }
    return script;
  }

  private run(config: SimulationConfig, called: readonly string[]): ScenarioCapRun {
    const result = runToEnd(config);
    this.problems.note(result, config.seed);
    const reads = new Map<unknown, ScriptedOperation>();
    const probes = pinnedOperationsOf({ ...result, history: this.check.view(result.history) }, called.length).flatMap(
      (probe, i) => {
        const { origin, invokedAt, returnedAt } = probe;
        if (!this.check.covers(probe.f) || invokedAt < this.offset + START) return [];
        const normal = this.check.normalize(probe);
        if (normal.f === 'read' && reads.size < KEYS) reads.set(normal.key, result.operations[i]!);
        const times = { invokedAt: invokedAt - this.offset, returnedAt: returnedAt && returnedAt - this.offset };
        return { ...normal, ...times, origin, node: called[origin] };
      },
    );
    return { result, probes, reads: [...reads.values()], check: (evidence) => this.check.judge(result, evidence) };
  }

  private requireAnswers({ probes }: CapRun, kind: 'read' | 'write'): void {
    const sent = probes.filter(({ f }) => (f === 'read') === (kind === 'read'));
    if (sent.some(({ outcome }) => outcome === 'ok')) return;
    const got = sent.length === 0 ? `the clients sent no ${kind}` : `none of ${sent.length} ${kind}s succeeded`;
    const cause = this.problems.all[0] ?? sent[0]?.error;
    throw new UsageError(
      'cap',
      `${this.scenario.name}: cap needs reads and writes, but without faults ${got}${cause ? ` (${cause})` : ''}`,
      sent.length === 0
        ? `add a ${kind} to clients.operations`
        : 'cap leaves out the script and the faults; if the nodes start slowly, raise clients.start',
    );
  }
}

/** True if the results of the reads have stopped changing, although the clients keep sending different updates. */
function decidesOnce(probes: readonly PinnedOperation[]): boolean {
  const answered = probes.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
  const late = Map.groupBy(answered.slice(answered.length / 2), ({ key }) => key);
  const isSettled = [...late.values()].every((ofKey) =>
    ofKey.every(({ output }) => sameValue(output, ofKey[0]!.output)),
  );
  const hasDecided = answered.some(({ output }) => output !== null);
  const updates = new Set(probes.filter(({ f }) => f !== 'read').map(({ input }) => canonical(input)));
  return hasDecided && isSettled && updates.size > 1;
}
