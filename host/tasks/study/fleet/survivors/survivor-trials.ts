import { DEFAULT_TIMEOUT } from '../../../../../engine/clients/client-phase.js';
import type { ClientsConfig } from '../../../../../engine/clients/clients-config.js';
import { isServed } from '../../../../../engine/operations/is-served.js';
import { keyName } from '../../../../../engine/clients/workload.js';
import { declaresQuorum } from '../../../../../engine/protocol/fault-model.js';
import { quorumTests, type QuorumTests } from '../../../../../engine/membership/service-quorums.js';
import {
  seconds,
  Simulation,
  type Fault,
  type HostServices,
  type Micros,
  type NodeId,
  type Observer,
} from '../../../../../engine/index.js';
import type { Meaning } from '../../../../../analysis/failure-logs/trace-scenario.js';
import { simulationConfig } from '../../../../../harness/run/run.js';
import { nodesOf } from '../../../../../harness/schema/nodes-of.js';
import type { Scenario } from '../../../../../harness/schema/scenario.js';
import { KEYS_MAX, ReplicaSets } from '../../../../../harness/timeline/replica-sets.js';
import { operationIn } from '../../../../../harness/run/requests.js';
import { LeaderWatch, SETTLING_REQUESTS } from '../leader-watch.js';
import type { Survivors } from './quorum-table.js';
import { isAsExpected, type ExpectedService, type QuorumSubject, type SurvivorTrial } from './test-quorums.js';

/** These lengths are multiples of the clients' timeout, or of a second if that is longer. */
const START_UP_MAX = 128;
const FIRST_LOOK = 8;
/** The time for which a trial waits for the expected service, as after a slow failover or at the end of a lease. */
const PATIENCE = 512;
const SHORT_PATIENCE = 32;
/** Once this many trials have waited in vain, later ones wait only twice as long as any wait that succeeded. */
const VAIN_WAITS_MAX = 2;
const THINK_TIME = 0.25;

/** The number of seeds to try in search of different leaders. */
const OPENINGS_MAX = 16;

export interface SurvivorsPlan {
  /** The size of the replica set to test. */
  readonly size: number;
  readonly means: Meaning | undefined;
  /** True if a placement that no run simulates may have a member that is down from the start. */
  readonly testsStartUp: boolean;
  /** The sets of survivors, each with its total time in all placements. */
  readonly times: ReadonlyMap<Survivors, Micros>;
}

/** The start of a run, until its service has settled. */
interface Opening {
  readonly seed: string;
  readonly settledAt: Micros;
  readonly leader: string | undefined;
  readonly served: ReadonlySet<string>;
}

/** The times at which the latest request of each kind began, and the latest that was served. */
interface Progress {
  readonly asked: Map<string, Micros>;
  readonly served: Map<string, Micros>;
  servedCount: number;
}

/**
 * Runs a protocol with one group of nodes, and takes some of them away once it is serving. Each set of survivors gets two
 * trials, because service may depend on more than that set. In one, the nodes fail at once, with the leader if some seed
 * elects one of them. In the other, they fail one by one, and the leader survives if possible.
 */
export class SurvivorTrials implements QuorumSubject {
  readonly requests: readonly string[];
  readonly members: readonly NodeId[];
  readonly isDeclared: boolean;
  private readonly scenario: Scenario;
  private readonly nodes: readonly NodeId[];
  /** The key whose replicas are tested, if the protocol places keys. */
  private readonly key: string | undefined;
  private readonly quorums: QuorumTests;
  private readonly unit: Micros;
  private readonly openings: readonly Opening[];
  private vainWaits = 0;
  private longestWait = 0;

  constructor(
    scenario: Scenario,
    private readonly plan: SurvivorsPlan,
    private readonly host: HostServices,
  ) {
    const { protocol, clients } = scenario;
    const { faultModel } = protocol;
    this.nodes = nodesOf(scenario) as readonly NodeId[];
    const placed = faultModel?.replicas === undefined ? undefined : firstKeyOn(plan.size, scenario);
    this.key = placed && keyName(placed.index);
    this.members = placed?.positions.map((position) => this.nodes[position]!) ?? this.nodes;
    const options = { ...(protocol.options as object), ...scenario.options };
    this.quorums = quorumTests(faultModel, this.members, options, clients?.operations);
    this.requests = [...this.quorums.byRequest.keys()];
    this.isDeclared = declaresQuorum(faultModel);
    this.unit = Math.max(seconds(1), clients?.timeout ?? DEFAULT_TIMEOUT);
    this.scenario = {
      ...scenario,
      // The runs of the study report violations. Here, one would only hide the service.
      protocol: { ...protocol, invariants: [] },
      ...(clients && {
        clients: { ...steadyLoad(clients, this.unit), ...(placed && { keys: placed.index + 1, skew: 0 }) },
      }),
      until: Number.MAX_SAFE_INTEGER,
    };
    this.openings = this.findOpenings();
  }

  expected(survivors: Survivors): ExpectedService {
    const running = this.members.filter((_, i) => survivors[i] === '1');
    const serves = [...this.quorums.byRequest].flatMap(([request, isQuorum]) => (isQuorum(running) ? request : []));
    return { serves, elects: this.quorums.election(running) };
  }

  trials(survivors: Survivors): SurvivorTrial[] {
    const { openings } = this;
    if (openings.length === 0) return [];
    const down: string[] = this.members.filter((_, i) => survivors[i] === '0');
    const losesLeader = ({ leader }: Opening): boolean => leader !== undefined && down.includes(leader);
    const expected = this.expected(survivors);
    return [
      this.trial(openings.find(losesLeader) ?? openings[0]!, down, 0, expected),
      this.trial(openings.findLast((opening) => !losesLeader(opening)) ?? openings.at(-1)!, down, this.unit, expected),
    ];
  }

  canStart(survivors: Survivors, service: ExpectedService): boolean {
    const [first] = this.openings;
    if (first === undefined || !this.plan.testsStartUp) return true;
    const down = this.members.filter((_, i) => survivors[i] === '0');
    const unsettled = { ...first, settledAt: this.scenario.clients?.start ?? 0, leader: undefined };
    return isAsExpected(service, this.trial(unsettled, down, 0, service));
  }

  /** Returns two openings, and more while they may bring another leader. Returns none if nothing is ever served. */
  private findOpenings(): Opening[] {
    const openings: Opening[] = [];
    const leaders = new Set<string | undefined>();
    const mayFindLeader = (): boolean => !leaders.has(undefined) && leaders.size < this.nodes.length;
    while (openings.length < 2 || (openings.length < OPENINGS_MAX && mayFindLeader())) {
      const opening = this.open(String(openings.length + 1));
      if (opening === undefined) break;
      openings.push(opening);
      leaders.add(opening.leader);
    }
    return openings;
  }

  private open(seed: string): Opening | undefined {
    return this.simulate(seed, [], (simulation, progress) => {
      const start = this.scenario.clients?.start ?? 0;
      for (let units = 1; units <= START_UP_MAX; units++) {
        if (!simulation.goTo({ time: start + units * this.unit })) return undefined;
        const servesAll = this.requests.every((request) => progress.served.has(request));
        if (servesAll && progress.servedCount >= SETTLING_REQUESTS) break;
      }
      if (progress.servedCount === 0) return undefined;
      const position = new LeaderWatch(simulation, this.nodes).look();
      const leader = position === undefined ? undefined : this.nodes[position];
      return { seed, settledAt: simulation.now, leader, served: new Set(progress.served.keys()) };
    });
  }

  /** Looks at the second half of the time since the last failure whenever that time has doubled. */
  private trial(opening: Opening, down: readonly string[], interval: Micros, expected: ExpectedService): SurvivorTrial {
    const faults = down.map((node, i) => this.faultOf(node, opening.settledAt + 1 + i * interval));
    const failedAt = opening.settledAt + 1 + Math.max(0, down.length - 1) * interval;
    const leader = fateOf(opening.leader, down, interval);
    const patience = this.vainWaits < VAIN_WAITS_MAX ? PATIENCE : Math.max(SHORT_PATIENCE, 2 * this.longestWait);
    return this.simulate(opening.seed, faults, (simulation, progress): SurvivorTrial => {
      for (let units = FIRST_LOOK; ; units *= 2) {
        const since = failedAt + (units / 2) * this.unit;
        const servesAll = (): boolean => this.requests.every((request) => (progress.served.get(request) ?? 0) > since);
        for (let unit = units / 2 + 1; unit <= units && !servesAll(); unit++)
          if (!simulation.goTo({ time: failedAt + unit * this.unit })) return { served: null, leader };
        const trial = { served: this.servedSince(since, progress, opening, expected), leader };
        if (isAsExpected(expected, trial)) {
          this.longestWait = Math.max(this.longestWait, units);
          return trial;
        }
        if (units < Math.min(patience, PATIENCE)) continue;
        this.vainWaits++;
        return trial;
      }
    });
  }

  /**
   * A trial says nothing about a request that is refused even with all nodes, or that follows one that failed. Such a request
   * is taken to behave as expected.
   */
  private servedSince(since: Micros, progress: Progress, opening: Opening, expected: ExpectedService): string[] {
    const isLater = (times: Map<string, Micros>, request: string): boolean => (times.get(request) ?? 0) > since;
    const beginsOperation = (request: string): boolean =>
      this.scenario.clients?.operations.some((operation) => operation.request === request) === true;
    const isTested = (request: string): boolean =>
      opening.served.has(request) && (beginsOperation(request) || isLater(progress.asked, request));
    const servesSome = this.requests.some((request) => isLater(progress.served, request));
    return this.requests.filter((request) =>
      isTested(request) ? isLater(progress.served, request) : servesSome && expected.serves.includes(request),
    );
  }

  private faultOf(node: string, at: Micros): Fault {
    const { means } = this.plan;
    if (means === 'partition' || means === 'zone') {
      const clients = Array.from({ length: this.scenario.clients?.count ?? 0 }, (_, i) => `c${i + 1}`);
      const others = [...this.nodes.filter((other) => other !== node), ...clients];
      return { do: 'partition', shape: { groups: [[node], others] }, at };
    }
    return { do: means === 'pause' ? 'pause' : 'crash', target: node, at };
  }

  private simulate<Result>(
    seed: string,
    faults: readonly Fault[],
    drive: (simulation: Simulation, progress: Progress) => Result,
  ): Result {
    const progress: Progress = { asked: new Map(), served: new Map(), servedCount: 0 };
    const observer: Observer = (observed) => {
      const event = operationIn(observed)?.event;
      if (event === undefined || (this.key !== undefined && (event.key ?? this.key) !== this.key)) return;
      if (event.type === 'invoke') progress.asked.set(event.f, event.time);
      if (!isServed(event)) return;
      progress.served.set(event.f, event.time);
      progress.servedCount++;
    };
    const config = simulationConfig(this.scenario, { seed, host: this.host, executionMode: 'direct' });
    const simulation = new Simulation({ ...config, faults, history: 'measured', observer });
    try {
      return drive(simulation, progress);
    } finally {
      simulation.system.os?.close();
    }
  }
}

/** If the nodes fail one by one, a leader that fails early may have a successor among the survivors. */
function fateOf(leader: string | undefined, down: readonly string[], interval: Micros): SurvivorTrial['leader'] {
  if (leader === undefined) return 'unknown';
  if (!down.includes(leader)) return 'survived';
  return interval === 0 || down.length === 1 ? 'failed' : 'unknown';
}

/** Returns the study's clients with a light and endless load, in which every kind of request is equally frequent. */
function steadyLoad(clients: ClientsConfig, unit: Micros): ClientsConfig {
  const { rate: _rate, load: _load, stop: _stop, operationsMax: _max, opening: _opening, start = 0, ...rest } = clients;
  const isPrepared = (clients.setup ?? clients.warmUp) !== undefined;
  return {
    ...rest,
    start: isPrepared ? start : 0,
    think: { exponential: { mean: Math.round(THINK_TIME * unit) } },
    operations: clients.operations.map((operation) => ({ ...operation, weight: operation.weight === 0 ? 0 : 1 })),
  };
}

/** Returns the first key that has this many replicas, with their positions. */
function firstKeyOn(size: number, scenario: Scenario): { index: number; positions: readonly number[] } | undefined {
  const replicaSets = new ReplicaSets(scenario);
  for (let index = 0; index < KEYS_MAX; index++) {
    const positions = replicaSets.positionsOf(keyName(index), 0);
    if (positions.length === size) return { index, positions };
  }
  return undefined;
}
