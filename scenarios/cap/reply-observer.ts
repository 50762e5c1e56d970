import type { Operation } from '../../checkers/index.js';
import { isObject } from '../../base/objects.js';
import { isServed } from '../../engine/operations/is-served.js';
import type { Micros, Plain, ReplyService, RunResult, Simulation, SimulationConfig } from '../../engine/index.js';
import { ms } from '../../engine/time.js';
import { nodesOf } from '../../harness/schema/nodes-of.js';
import type { Scenario } from '../../harness/schema/scenario.js';
import { availability, pinnedOperationsOf, type PinnedOperation } from './availability.js';
import { BOUND, BOUNDS, START } from './cap-run.js';
import type { Instance, InstanceService, Separation, ServiceRun } from './instance-service.js';
import type { ScenarioCheck } from './scenario-check.js';
import { withClients } from './scenario-subject.js';

/** The clients start within about one message delay of each other, so that their requests compete. */
const THINK = ms(3);
/** A second request shows whether a node that has decided keeps to its decision. */
const TIMES = 2;
/** The clients wait for the end of the partition, because a late reply can still be wrong. */
const TIMEOUT = ms(60_000);

type Answers = Readonly<Record<string, ((reply: unknown) => boolean) | undefined>>;

/** Sends the scenario's operations to every node at once, or runs its script, and reads the service from the replies. */
export class ReplyObserver implements InstanceService {
  readonly says: string;
  readonly nodes: readonly string[];
  readonly usesScript: boolean;
  readonly horizon: Micros;
  readonly measuringTime = BOUND + BOUNDS[2];
  private readonly start: Micros;
  private readonly answers: Answers | undefined;
  /** The replies in the runs without faults. */
  private readonly usualReplies = new Set<unknown>();

  /** @param callable the nodes that the scenario's clients may call */
  constructor(
    private readonly scenario: Scenario,
    private readonly callable: readonly string[],
    private readonly check: ScenarioCheck | undefined,
    declared: ReplyService<object> | undefined,
  ) {
    const { clients, script = [] } = scenario;
    this.says = declared?.says ?? 'answers a request';
    this.answers = declared?.answers;
    this.usesScript = (clients?.operations.length ?? 0) === 0 || clients?.count === 0;
    this.nodes = this.usesScript ? nodesOf(scenario) : callable;
    this.start = this.usesScript ? Math.min(...script.map(({ at }) => at)) : (clients!.start ?? 0) + 2 * START;
    this.horizon = this.start + this.measuringTime;
  }

  /** A scripted request names its node and follows no redirect, so its client needs no side. */
  endpointsOf(nodes: readonly string[]): string[] {
    return this.usesScript ? [...nodes] : withClients(nodes, this.nodes, 1);
  }

  configure(config: SimulationConfig): SimulationConfig {
    const { callable, start } = this;
    const { rate: _, load: __, opening: ___, operationsMax: ____, ...kept } = config.clients ?? { operations: [] };
    if (this.usesScript) {
      const script = this.scenario.script!.map((request, i) => ({
        target: callable[i % callable.length]!,
        ...request,
      }));
      return { ...config, clients: { ...kept, count: 0, timeout: TIMEOUT }, script };
    }
    const clients = {
      ...kept,
      count: callable.length,
      operations: kept.operations.map((operation) => ({ times: TIMES, ...operation })),
      think: { exponential: { mean: THINK } },
      target: { nodes: callable, isPinned: true },
      timeout: TIMEOUT,
      start,
      stop: start + BOUND,
    } as const;
    return { ...config, clients };
  }

  findInstance(simulation: Simulation): Instance {
    const steps = new Set<Micros>();
    while (simulation.step()) steps.add(simulation.now);
    const result = simulation.run();
    for (const { reply } of result.history) this.usualReplies.add(reply);
    // A node that happens to vote No takes part all the same.
    const answered = this.requestsOf(result).filter((one) => one.outcome === 'ok' || this.isSpecifiedRefusal(one));
    const firstAnswers = this.nodes.flatMap((_, i) => answered.find(({ origin }) => origin === i) ?? []);
    const from = this.start;
    const to = Math.max(from, ...firstAnswers.map(({ returnedAt }) => returnedAt!));
    const served = firstAnswers.map(({ origin }) => this.nodes[origin]!);
    const answering = new Set(answered.map(({ node }) => node));
    const leader = answering.size === 1 ? [...answering][0] : undefined;
    return { from, to, steps: [...steps].filter((time) => time >= from && time <= to), served, leader };
  }

  /** Only the requests that were open during the partition count, and only if they had the longest time bound to finish. */
  observe(simulation: Simulation, { from, to }: Separation): ServiceRun {
    const result = simulation.run();
    const sentValues = new Set(result.history.flatMap(({ args }) => leavesOf(args)));
    const open = this.requestsOf(result)
      .filter(({ returnedAt = Infinity }) => returnedAt > from)
      .map((request): PinnedOperation => {
        const isAnswered = this.isAnswer(request, result.history[request.return]?.reply, sentValues);
        return { ...request, f: 'write', outcome: isAnswered ? 'ok' : 'failed' };
      });
    const served: ServiceRun['served'] = (nodes, bound) => {
      const origins = nodes.map((node) => this.nodes.indexOf(node));
      return availability(open, { from: 0, to: to - BOUNDS[2] }, bound, origins).writes;
    };
    return { result, served };
  }

  /** Returns the requests that count as demands for service. */
  private requestsOf(result: RunResult): PinnedOperation[] {
    const { answers, check, nodes } = this;
    const pinned = pinnedOperationsOf(result, nodes.length);
    const targetOf = (i: number): number => nodes.indexOf(String(result.operations[i]!.target));
    const all = this.usesScript ? pinned.map((operation, i) => ({ ...operation, origin: targetOf(i) })) : pinned;
    return all.filter(({ f }) => (answers === undefined ? check?.covers(f) !== false : Object.hasOwn(answers, f)));
  }

  private isSpecifiedRefusal(operation: Operation): boolean {
    const { outcome, error = '' } = operation;
    return outcome === 'failed' && (this.check?.isAnswer(operation) ?? isServed({ type: 'fail', error }));
  }

  private isAnswer(operation: Operation, reply: Plain, sentValues: ReadonlySet<unknown>): boolean {
    const { f, outcome } = operation;
    if (outcome !== 'ok') return this.isSpecifiedRefusal(operation);
    if (this.answers !== undefined) return this.answers[f]!(reply);
    // Without a declaration, a word such as `abort` is a refusal if no client sent it, and only a partition brings it about.
    const isWord = typeof reply === 'string' || reply === false;
    return !isWord || sentValues.has(reply) || this.usualReplies.has(reply);
  }
}

function leavesOf(value: unknown): unknown[] {
  return isObject(value) ? Object.values(value).flatMap(leavesOf) : [value];
}
