/*
 * Connects a run to the figures and narrations that the built-in protocols provide.
 */
import { isRecord } from '../../../base/objects.js';
import type { Plain, ReceivedMessage, Shape } from '../../../engine/index.js';
import { figures } from '../../../protocols/figures.js';
import { narrations } from '../../../protocols/narrations.js';
import type { Figure, PicturedNode } from '../../../protocols/parts/figure.js';
import { appliedFigure } from './applied-figure.js';
import type { Narration } from '../../../protocols/parts/narration.js';
import { isRequestOrReply, type MessageLeg } from './messages.js';
import type { ClusterImage, NodeImage } from './node-states.js';
import type { RunModel } from './run-model.js';
import { originalInTrace } from '../../../engine/protocol/original-name.js';

/** Nodes that run one protocol together: a copy of a part, or all nodes of a run without parts. */
export interface NodeGroup {
  /** The names of the part and of the copy. They are null in a run without parts. */
  readonly part: string | null;
  readonly name: string | null;
  /** The protocol whose figure and narration apply. For a fork, that is its original. */
  readonly protocol: string;
  readonly nodes: readonly string[];
}

export function nodeGroups({ parts, nodes, record }: RunModel): readonly NodeGroup[] {
  if (parts.length === 0) return [{ part: null, name: null, protocol: originalInTrace(record.header), nodes }];
  return parts.flatMap((part) =>
    part.copies.map((copy) => ({ ...copy, part: part.name, protocol: originalInTrace(part) })),
  );
}

/** Returns the protocol of a node, and the nodes with which it runs that protocol. */
export function groupOf({ copies, nodes, record }: RunModel, node: string): Pick<NodeGroup, 'protocol' | 'nodes'> {
  const copy = copies.get(node);
  return { protocol: originalInTrace(copy?.part ?? record.header), nodes: copy?.nodes ?? nodes };
}

/** The shape of a protocol that is known only from a trace. */
export interface AnyShape extends Shape {
  readonly messages: Record<string, object>;
  readonly timers: Record<string, void>;
}

export function narrationOf(model: RunModel, node: string): Narration<AnyShape> {
  return narrations.get(groupOf(model, node).protocol) ?? {};
}

/**
 * Calls a figure or a narration, and returns undefined if it throws. It can throw if a user's protocol has the name of
 * a built-in one but another state, or if a disk fault has damaged the state. The generic view still works then.
 */
export function attempt<T>(describe: () => T): T | undefined {
  try {
    return describe();
  } catch {
    return undefined;
  }
}

/** Returns the data that a protocol needs to describe a node, or null if the node has no state. */
export function picturedNode<P = never>(id: string, image: NodeImage | undefined): PicturedNode<P> | null {
  if (!isRecord(image?.state)) return null;
  const { durable, volatile } = image.state;
  const isUp = image.status === 'up' || image.status === 'paused';
  return { id, durable, volatile: isUp ? volatile : null } as unknown as PicturedNode<P>;
}

export function picturedNodes<P = never>(nodes: readonly string[], images: ClusterImage): PicturedNode<P>[] {
  return nodes.flatMap((id) => picturedNode<P>(id, images.get(id)) ?? []);
}

/** Returns a node's figure, or null if its protocol has none or the run was recorded without states. */
export function figureOf(protocol: string, id: string, image: NodeImage | undefined): Figure | null {
  const node = picturedNode(id, image);
  return node && (attempt(() => appliedFigure(node.volatile) ?? figures.get(protocol)?.(node)) ?? null);
}

/** Returns the content with which a message was sent, or that a lie has given it. */
export function contentOf({ events, messages }: RunModel, { msg, liedAt }: MessageLeg): Plain {
  return events[liedAt ?? messages.sends.get(msg) ?? -1]?.body;
}

/** Returns the message from another node that the event at position `at` delivered, if it delivered one. */
export function receivedAt(model: RunModel, at: number): ReceivedMessage<AnyShape> | undefined {
  const leg = model.messages.endedBy.get(at);
  if (leg?.outcome !== 'delivered' || isRequestOrReply(leg.type)) return undefined;
  return { ...(contentOf(model, leg) as object), type: leg.type, sender: leg.from };
}

/** Wraps a function of a run so that it is computed once per run. */
export function perRun<T>(compute: (model: RunModel) => T): (model: RunModel) => T {
  const results = new WeakMap<RunModel, T>();
  return (model) => {
    if (!results.has(model)) results.set(model, compute(model));
    return results.get(model)!;
  };
}

const SHORT_RUN_EVENTS = 16_000;
const PREVIEW_EVENTS = 1_024;

/** Returns the number of events whose states may be read before the first picture: all of them, unless the run is long. */
export function previewLength({ events }: RunModel): number {
  return events.length <= SHORT_RUN_EVENTS ? events.length : PREVIEW_EVENTS;
}
