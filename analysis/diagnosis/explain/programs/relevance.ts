import type { TraceEvent, TraceLog } from '../../../../engine/index.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { evidenceOf } from '../data-flow/operations.js';
import { failingStep } from '../last-causes.js';
import { electionWins, isSample } from './election-wins.js';
import { isSocketPacket, isTcpPacket } from './packet-in-words.js';
import { repeatedRequests } from './repeated-requests.js';
import { tellingSteps } from './telling-steps.js';

/** The relevance of a symptom, relative to the event in which the failure showed. */
const WEIGHT = { operation: 0.95, namedNode: 0.95, crash: 0.9, change: 0.85, neighbour: 0.7 } as const;
/** The factor by which relevance falls with each step away from a symptom. */
const DECAY = 0.93;
const RELEVANCE_MIN = 0.1;
/** The number of operations, from the end of a checker's evidence, that are traced. */
const OPERATIONS_MAX = 4;
/** The number of steps before a symptom, on the same node, that are traced. */
const NEIGHBOURS_MAX = 3;

const STEP_KINDS = ['start', 'deliver', 'timer', 'invoke'] as const;

/**
 * Rates how relevant each event of a run of programs is to its failure, from 0 to 1. The state of a program is opaque,
 * so data cannot be traced as it is for a protocol. Relevance flows backwards from the symptoms along causes instead: a
 * delivery leads to the step that sent the message, and a timer to the step that started it.
 *
 * @param last the id of the event in which the failure showed
 */
export function relevanceOf(run: ScenarioRun, last: number): ReadonlyMap<number, number> {
  const trace = run.result.trace!;
  const steps = [...trace.events(STEP_KINDS)].filter(({ id }) => id <= last);
  const ratings = new Ratings(trace, steps);
  const wins = electionWins(run, steps);
  const symptoms = [trace.event(last), ...(wins.length > 0 ? wins : latestOfNamedNodes(run, steps))];
  for (const { id } of wins) ratings.follow(id, 1);
  ratings.follow(last, 1);
  for (const id of operationEvents(run, last)) ratings.follow(id, WEIGHT.operation);
  for (const symptom of symptoms) ratings.rateSymptom(symptom);
  ratings.ratePreemptions();
  // Beside the samples that show the two leaders of a term, the others add nothing.
  ratings.rateStateChanges(symptoms, wins.length > 0 ? steps.filter((step) => !isSample(step)) : steps);
  for (const pair of repeatedRequests(trace, last)) {
    const higher = Math.max(...pair.map((id) => ratings.relevance.get(id) ?? 0));
    if (higher > 0) for (const id of pair) ratings.raise(id, higher);
  }
  for (const [id, weight] of tellingSteps(run, last)) ratings.raise(id, weight);
  ratings.rateCrashes();
  return ratings.relevance;
}

/** The relevance of events so far, and the rules that add to it. */
class Ratings {
  readonly relevance = new Map<number, number>();

  /** @param steps the steps up to the failure */
  constructor(
    private readonly trace: TraceLog,
    private readonly steps: readonly TraceEvent[],
  ) {}

  raise(id: number, weight: number): void {
    this.relevance.set(id, Math.max(weight, this.relevance.get(id) ?? 0));
  }

  /** Rates an event and its chain of causes, with a weight that falls at each step. */
  follow(from: number, weight: number): void {
    for (let id = from; id > 0 && weight >= RELEVANCE_MIN && weight > (this.relevance.get(id) ?? 0);) {
      const { kind, cause } = this.trace.event(id);
      this.relevance.set(id, weight);
      // A client's next operation follows its last one only in time.
      if (kind === 'invoke') return;
      if (kind === 'deliver' || kind === 'timer') weight *= DECAY;
      id = cause;
    }
  }

  /** The steps just before a symptom prepared the state that it acted on, such as the votes that it counted. */
  rateSymptom(symptom: TraceEvent): void {
    this.follow(symptom.id, WEIGHT.namedNode);
    if (!STEP_KINDS.some((kind) => kind === symptom.kind)) return;
    const before = this.steps.filter(
      ({ id, node, kind }) => node === symptom.node && id < symptom.id && kind === 'deliver',
    );
    for (const { id } of before.slice(-NEIGHBOURS_MAX)) this.follow(id, WEIGHT.neighbour);
  }

  /** The few preemptions that survive shrinking are needed, even if no message leads from them to the failure. */
  ratePreemptions(): void {
    const preemptions = this.steps.filter(({ kind, name }) => kind === 'timer' && name === 'preempted');
    if (preemptions.length <= NEIGHBOURS_MAX) for (const { id } of preemptions) this.follow(id, WEIGHT.operation);
  }

  /** Exposed state is shared between requests, so a change can matter without being a cause. The latest matter most. */
  rateStateChanges(symptoms: readonly TraceEvent[], candidates: readonly TraceEvent[]): void {
    let weight: number = WEIGHT.change;
    const answers = Map.groupBy(
      this.steps.filter(({ kind }) => kind === 'deliver'),
      ({ cause, node }) => `${this.trace.event(cause).cause} ${node}`,
    );
    for (const { id, kind, changes, peer } of candidates.toReversed()) {
      if (kind === 'start' || changes === undefined || changes.length === 0) continue;
      this.raise(id, weight);
      // A node that is blamed may have relied on the answer long after the state changed again, as with an expired lease.
      if (symptoms.some(({ node }) => node === peer))
        for (const answer of answers.get(`${id} ${peer}`) ?? []) this.raise(answer.id, weight);
      weight *= DECAY;
      if (weight < RELEVANCE_MIN) break;
    }
  }

  /** Data reaches a node's later steps through its disk, or fails to, so its crashes matter, and the steps before them. */
  rateCrashes(): void {
    const related = [...this.relevance.keys()].map((id) => this.trace.event(id));
    for (const crash of this.trace.events(['crash', 'halt'])) {
      if (!related.some(({ id, node }) => node === crash.node && id > crash.id)) continue;
      const own = this.steps.filter(({ node }) => node === crash.node);
      const restart = own.find(({ id }) => id > crash.id) ?? crash;
      this.relevance.set(crash.id, WEIGHT.crash).set(restart.id, WEIGHT.crash);
      for (const { id } of own.filter(({ id }) => id < crash.id).slice(-NEIGHBOURS_MAX))
        this.follow(id, WEIGHT.neighbour);
    }
  }
}

/** Returns the steps whose output concerns a failure: its close causes, and those that printed something rare. */
export function relatedSteps(run: ScenarioRun): ReadonlySet<number> {
  const relevance = relevanceOf(run, failingStep(run) ?? run.result.trace!.length);
  return new Set([...relevance].flatMap(([id, weight]) => (weight >= WEIGHT.neighbour ? id : [])));
}

/** Returns the last step of each node that the violation names, in which it recorded a mark or changed its state. */
function latestOfNamedNodes(run: ScenarioRun, steps: readonly TraceEvent[]): TraceEvent[] {
  const { scenario, violations } = run;
  const words = new Set(violations[0]!.message.split(/[^\w-]+/));
  const isProperty =
    scenario.properties?.some(({ name, property }) => (name ?? property) === violations[0]!.property) === true;
  const marking = new Set(checkedMarks(run).map(({ cause }) => cause));
  const isSymptom = ({ id, changes = [] }: TraceEvent): boolean => (isProperty ? marking.has(id) : changes.length > 0);
  return nodesOf(scenario)
    .filter((node) => words.has(node))
    .flatMap((node) => steps.findLast((step) => step.node === node && isSymptom(step)) ?? []);
}

/** Returns the marks that the scenario's properties name. */
export function checkedMarks({ scenario, result }: ScenarioRun): TraceEvent[] {
  const properties = JSON.stringify(scenario.properties ?? []);
  return [...result.trace!.events(['mark'])].filter(({ name }) => properties.includes(JSON.stringify(name)));
}

/** Returns the completions of the operations in a checker's evidence, or of the first one that made no progress. */
export function operationEvents(run: ScenarioRun, last: number): number[] {
  const { result, violations } = run;
  const operations = operationsOf(result.trace!, last);
  if (violations[0]!.property === 'progress') {
    const stuck = operations.find(({ invoke, end }) => invoke.time >= result.quietSince && end?.kind !== 'ok');
    return stuck === undefined ? [] : [lastEffect(result.trace!, stuck.invoke.id), stuck.end?.id ?? stuck.invoke.id];
  }
  const evidence = new Set(evidenceOf(run));
  // Evidence may leave out the operations whose effect is missing, such as a lost increment. In a shrunk run they are
  // the ones that remain.
  const involved =
    operations.length <= OPERATIONS_MAX ? operations : operations.filter(({ index }) => evidence.has(index));
  return involved
    .slice(-OPERATIONS_MAX)
    .flatMap(({ invoke, end }) =>
      end?.kind === 'ok'
        ? [...requestArrival(result.trace!, invoke.id), ...lostDatagrams(result.trace!, invoke.id), end.id]
        : [lastEffect(result.trace!, invoke.id), end?.id ?? invoke.id],
    );
}

interface OperationEvents {
  readonly index: number;
  readonly invoke: TraceEvent;
  end?: TraceEvent;
}

function operationsOf(trace: TraceLog, last: number): OperationEvents[] {
  const all: OperationEvents[] = [];
  const open = new Map<number, OperationEvents>();
  for (const event of trace.events(['invoke', 'ok', 'fail', 'info'])) {
    if (event.id > last) break;
    const { index, process } = event.body as { readonly index: number; readonly process: number };
    if (event.kind === 'invoke') open.set(process, all[all.push({ index, invoke: event }) - 1]!);
    else open.get(process)!.end = event;
  }
  return all;
}

/** Follows a step's messages forwards, and returns the deliveries and losses that it caused. */
export function effectsOf(trace: TraceLog, step: number): TraceEvent[] {
  const caused = new Set([step]);
  return [...trace.events(['send', 'deliver', 'drop'])].filter(
    ({ id, kind, cause }) => caused.has(cause) && caused.add(id) && kind !== 'send',
  );
}

/** Returns the event at which an unanswered operation got stuck. */
function lastEffect(trace: TraceLog, invoke: number): number {
  return effectsOf(trace, invoke).at(-1)?.id ?? invoke;
}

/** Returns the delivery of a request that is one message. The reply may have another cause, such as a later request. */
function requestArrival(trace: TraceLog, invoke: number): number[] {
  const [first] = effectsOf(trace, invoke);
  return first === undefined || isSocketPacket(trace.event(first.cause).body) ? [] : [first.id];
}

/** Returns the first messages of an operation that were lost for good, which those of TCP are not. */
function lostDatagrams(trace: TraceLog, invoke: number): number[] {
  const lost = effectsOf(trace, invoke).filter(
    ({ kind, cause }) => kind === 'drop' && !isTcpPacket(trace.event(cause).body),
  );
  return lost.slice(0, NEIGHBOURS_MAX).map(({ id }) => id);
}
