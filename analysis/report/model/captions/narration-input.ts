/*
 * Builds the arguments of a narration's functions from a run.
 */
import { identityOf, isTwin } from '../../../../engine/layout/twin-names.js';
import { hasFields } from '../../../../engine/content/plain.js';
import type {
  NarratedMark,
  NarratedStep,
  NodeFacts,
  ProtocolNarration,
  RunningNode,
  TraceEvent,
} from '../../../../engine/index.js';
import type { Conclusion } from '../../../../protocols/parts/narration.js';
import { activeAt, blockedBy } from '../faults.js';
import { firstAbove } from '../interval-index.js';
import { isRequestOrReply } from '../messages.js';
import { groupOf, perRun, picturedNode, picturedNodes, receivedAt, type AnyShape } from '../protocol-views.js';
import type { RunModel } from '../run-model.js';

/** The messages that each step sent, by the id of its event. A message may leave later, after a disk sync. */
export const sendsOf = perRun(({ events, messages }) =>
  Map.groupBy(
    messages.legs.filter(({ duplicate, sentAt }) => !duplicate && events[sentAt]!.kind === 'send'),
    ({ sentAt }) => events[sentAt]!.cause,
  ),
);

/** The marks of each step, by the id of its event. The marks of the first steps come after all `start` events. */
export const marksOf = perRun(({ events, marksAt }) =>
  Map.groupBy(
    marksAt.map((at) => events[at]!),
    ({ cause }) => cause,
  ),
);

const markPositionsOf = perRun(({ events, marksAt }) => Map.groupBy(marksAt, (at) => events[at]!.node));

/** Returns the step at position `at`, or null if the state of its node is unknown. */
export function narratedStep(model: RunModel, at: number): NarratedStep<AnyShape> | null {
  const { events, states } = model;
  const { id: cause, node, kind, name } = events[at]!;
  const id = node!;
  const before = kind === 'start' ? null : picturedNode<AnyShape>(id, states.at(at - 1).get(id));
  const images = states.at(at);
  const after = picturedNode<AnyShape>(id, images.get(id));
  if (after === null || after.volatile === null) return null;
  return {
    id,
    before: before ?? after,
    after: after as RunningNode<AnyShape>,
    nodes: picturedNodes(groupOf(model, id).nodes, images),
    message: receivedAt(model, at),
    timer: kind === 'timer' ? name : undefined,
    request: kind === 'deliver' ? /^request:(.*)/.exec(name ?? '')?.[1] : undefined,
    sent: (sendsOf(model).get(cause) ?? [])
      .filter(({ type }) => !isRequestOrReply(type))
      .map(({ sentAt, type, to }) => ({ ...(events[sentAt]!.body as object), type, receiver: to })),
    marks: new Map(
      marksOf(model)
        .get(cause)
        ?.map((mark) => [mark.name!, narratedMark(mark)]),
    ),
  };
}

export function narratedFacts(
  model: RunModel,
  narration: Pick<ProtocolNarration<AnyShape>, 'facts'>,
  node: string,
  cursor: number,
): NodeFacts | undefined {
  const pictured = picturedNode<AnyShape>(node, model.states.at(cursor).get(node));
  const marks = markPositionsOf(model).get(node) ?? [];
  // A step's marks follow it in the trace, but belong to the same state.
  const own = marksOf(model)
    .get(model.events[cursor]?.id ?? -1)
    ?.findLast((mark) => mark.node === node);
  const latest = own ?? model.events[marks[firstAbove(marks, cursor) - 1] ?? -1];
  return pictured === null ? undefined : narration.facts?.(pictured, latest && narratedMark(latest));
}

/**
 * Calls a conclusion with the state of a group of nodes at a position. The default is the final state of the first
 * group. In a composed system, that is the part which clients call.
 */
export function narratedConclusion(
  model: RunModel,
  conclusion: Conclusion<AnyShape> | undefined,
  member = model.nodes[0],
  at = model.events.length - 1,
): string | undefined {
  const { events, marksAt, states, hasStates } = model;
  if (member === undefined || conclusion === undefined || !hasStates) return undefined;
  const nodes = groupOf(model, member).nodes.filter((id) => !isTwin(id));
  const images = states.at(at);
  const marks = marksAt
    .filter((one) => one <= at)
    .map((one) => narratedMark(events[one]!))
    .filter(({ node }) => nodes.includes(node));
  const wipes = events.filter(({ kind, name }, i) => kind === 'disk' && name === 'wiped' && i <= at);
  const wiped = nodes.filter((id) => wipes.some(({ node }) => node === id));
  return (
    conclusion(picturedNodes(nodes, images), marks, {
      byzantine: byzantineAt(model, at).filter((id) => nodes.includes(id)),
      wiped,
      beforeCrashes: () => crashesOf(model, nodes, at).map((crash) => picturedNodes(nodes, states.at(crash - 1))),
      sent: sentBetweenFaults(model, nodes, at),
      isUndisturbed: !events.some(({ kind }, i) => (kind === 'fault' || kind === 'drop') && i <= at),
      reachedBy: (node) => reachedAt(model, node, at),
    }) ?? undefined
  );
}

/** Returns the positions, up to `at`, at which one of the nodes went down. */
function crashesOf({ events }: RunModel, nodes: readonly string[], at: number): number[] {
  return events.flatMap(({ kind, node }, position) =>
    (kind === 'crash' || kind === 'halt') && position <= at && nodes.includes(node!) ? position : [],
  );
}

function sentBetweenFaults(
  { events, messages, faults, background }: RunModel,
  nodes: readonly string[],
  at: number,
): string[][] {
  const edges = faults.filter(({ action }) => action !== undefined).map(({ beginsAt }) => beginsAt);
  const ends = events.flatMap(({ kind, name }, i) => (kind === 'fault' && name === 'end' ? i : []));
  const starts = [...new Set([-1, ...edges, ...ends])].filter((edge) => edge <= at).sort((a, b) => a - b);
  const sent = starts.map((): string[] => []);
  for (const leg of messages.legs) {
    const { from, to, sentAt } = leg;
    const isBetweenPeers = from !== to && nodes.includes(from) && nodes.includes(to);
    if (isBetweenPeers && sentAt <= at && !leg.duplicate && !background.has(leg))
      sent[firstAbove(starts, sentAt) - 1]!.push(leg.type);
  }
  return sent;
}

/** Lists the running nodes of a node's group from which no partition separates it, or none if it is not running. */
export function reachedAt(model: RunModel, node: string, at: number): string[] {
  const images = model.states.at(at);
  const running = groupOf(model, node).nodes.filter((id) => !isTwin(id) && images.get(id)!.status === 'up');
  const blocks = blockedBy(activeAt(model.faults, at).filter(({ family }) => family === 'partition'));
  const isReached = (peer: string): boolean => peer === node || (!blocks(node, peer) && !blocks(peer, node));
  return running.includes(node) ? running.filter(isReached) : [];
}

/** Lists the nodes that have lied or had a twin, up to a position. */
export function byzantineAt({ nodes, faults }: RunModel, at: number): string[] {
  const begun = faults.filter(({ family, beginsAt }) => family === 'byzantine' && beginsAt <= at);
  const named = new Set(begun.flatMap((fault) => fault.nodes.map(identityOf)));
  return nodes.filter((id) => named.has(id));
}

function narratedMark({ node, name, body, why }: TraceEvent): NarratedMark {
  return { node: node!, name: name!, detail: hasFields(body) ? body : { value: body }, why };
}
