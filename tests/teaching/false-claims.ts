import type { NodeId, TraceEvent } from '../../engine/index.js';
import { protocolOfNode } from '../../engine/layout/parts-of.js';
import { figures } from '../../protocols/figures.js';
import type { PicturedNode } from '../../protocols/parts/figure.js';
import { nodeFacts } from '../../analysis/report/model/node-summary.js';
import type { RunModel } from '../../analysis/report/model/run-model.js';
import { describeEvent } from '../../analysis/diagnosis/event-in-words.js';
import type { Scenario } from '../../harness/index.js';
import { scenarioNamed } from '../../scenarios/index.js';

/** The facts that a step's text states about the run at the step's position. */
export interface Claim {
  /** Parts of the descriptions of events that have happened, in this order. */
  readonly after?: readonly string[];
  /** Likewise, the events that follow the step's position. */
  readonly later?: readonly string[];
  /** Likewise, the events that follow the solution of the step's task. `no …` is an event that never follows. */
  readonly solved?: readonly string[];
  /** One of the facts that the Stage shows for each of these nodes. */
  readonly facts?: Readonly<Record<string, string>>;
  /** Messages in flight, as `n1 sends Phase2a to n2`. */
  readonly flying?: readonly string[];
  /** The role of each of these nodes, or `down`. */
  readonly roles?: Readonly<Record<string, string>>;
  /** The cells in the first row of each of these nodes' figures, such as a log. `!` marks a committed entry. */
  readonly cells?: Readonly<Record<string, string>>;
}

/** The Stage's view of each node at one position, in the forms that a `Claim` uses. */
export interface NodeViews {
  readonly roleOf: (id: string) => string | undefined;
  readonly cellsOf: (id: string) => string;
  readonly factsOf: (id: string) => string[];
}

export function nodeViews(model: RunModel, at: number): NodeViews {
  const nodes = model.states.at(at);
  const { protocol } = scenarioNamed(model.record.header.scenario) as Scenario;
  const roleOf = (id: string): string | undefined =>
    nodes.get(id)!.status === 'down' ? 'down' : nodes.get(id)!.role?.name;
  const cellsOf = (id: string): string => {
    const { durable, volatile = null } = nodes.get(id)!.state as unknown as PicturedNode<never>;
    const { rows } = figures.get(protocolOfNode(protocol, id).name)!({ id: id as NodeId, durable, volatile });
    return (rows?.[0]?.cells ?? []).map((cell) => `${cell?.text}${cell?.isFinal === true ? '!' : ''}`).join(' ');
  };
  const factsOf = (id: string): string[] => nodeFacts(model, id, at).map(({ name, value }) => `${name} ${value}`);
  return { roleOf, cellsOf, factsOf };
}

/** Describes each part of a claim that is false after the event with index `at`. */
export function falseClaims(
  { after = [], later = [], facts = {}, flying = [], roles = {}, cells = {} }: Claim,
  model: RunModel,
  at: number,
): string[] {
  const inFlight: string[] = [];
  model.messages.overlapping(at, at, ({ sentAt, endedAt }) => {
    if (sentAt <= at && at < endedAt) inFlight.push(describeEvent(model.events[sentAt]!));
  });
  const { roleOf, cellsOf, factsOf } = nodeViews(model, at);
  const factOf = (id: string): string => factsOf(id).find((fact) => fact === facts[id]) ?? factsOf(id).join();
  const differences = (
    claimed: Readonly<Record<string, string>>,
    actual: (id: string) => string | undefined,
  ): string[] =>
    Object.entries(claimed).flatMap(([id, text]) => (actual(id) === text ? [] : [`${id}: ${actual(id)}, not ${text}`]));
  return [
    ...unmet(after, model.events.slice(0, at + 1)).map((event) => `has not happened: ${event}`),
    ...unmet(later, model.events.slice(at + 1)).map((event) => `does not follow: ${event}`),
    ...differences(facts, factOf),
    ...flying.filter((message) => !inFlight.includes(message)).map((message) => `not in flight: ${message}`),
    ...differences(roles, roleOf),
    ...differences(cells, cellsOf),
  ];
}

/** Returns the claimed events that do not occur in this order, and those that occur although they start with `no `. */
export function unmet(claimed: readonly string[], events: readonly TraceEvent[]): string[] {
  const texts = claimed.length === 0 ? [] : events.map((event) => describeEvent(event));
  const missing = claimed.filter((claim) => !claim.startsWith('no '));
  for (const text of texts) if (missing.length > 0 && text.includes(missing[0]!)) missing.shift();
  return [
    ...missing,
    ...claimed.filter((claim) => claim.startsWith('no ') && texts.some((text) => text.includes(claim.slice(3)))),
  ];
}
