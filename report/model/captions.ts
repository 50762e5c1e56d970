/*
 * Captions narrate a run for an audience, one plain sentence at a time. Unlike the story, which lists events so that
 * they can be looked up, captions say what an event means, and skip the events that mean nothing new.
 */
import { counted } from '../../checkers/values.js';
import { shorten } from '../../engine/content/format-plain.js';
import type { Violation } from '../../engine/index.js';
import { listed } from '../../protocols/parts/narration.js';
import type { Caption, Draft } from './caption.js';
import { readEvidence } from './evidence.js';
import { faultCaption, lifecycleCaption } from './fault-captions.js';
import { firstAbove } from './interval-index.js';
import { describeOperation } from './operations.js';
import { operationCaptions, retryCaption } from './operation-captions.js';
import { attempt, narrationOf, perRun, picturedNodes, type AnyShape } from './protocol-views.js';
import type { RunModel } from './run-model.js';
import { lossCaption, stepCaption } from './step-captions.js';

export type { Caption };

/** The number of captions on one topic that are major. The count starts again at each fault. */
const MAJOR_PER_TOPIC = { protocol: 3, client: 2, message: 1 } as Partial<Record<Caption['kind'], number>>;
const TEXT_MAX = 240;

/** Returns all captions of a run in ascending order of position, starting with the opening. */
export const captionsOf: (model: RunModel) => readonly Caption[] = perRun((model) => {
  const captions: Caption[] = [{ at: -1, text: `${opening(model)}.`, kind: 'opening', nodes: [], isMajor: false }];
  const counts = new Map<string, number>();
  for (const [at, { text, kind, nodes, topic, explains }] of drafts(model)) {
    if (kind === 'fault') counts.clear();
    const count = typeof topic === 'string' ? (counts.get(topic) ?? 0) + 1 : Infinity;
    if (typeof topic === 'string') counts.set(topic, count);
    const isMajor = topic === undefined || count <= (MAJOR_PER_TOPIC[kind] ?? 1);
    const sentence = shorten(text, TEXT_MAX).replace(/(?<![.…?!])$/, '.');
    const last = captions.at(-1)!;
    // Routine captions leave the previous caption in place for as long as a message takes to arrive.
    const isTooSoon = !isMajor && explains !== true && model.timeOf(at) - model.timeOf(last.at) < model.flightUs;
    const isAfterViolation = last.kind === 'violation' && kind !== 'violation' && kind !== 'fault' && !isMajor;
    if (sentence === last.text || isTooSoon || isAfterViolation) continue;
    captions.push({ at, text: sentence, kind, nodes, isMajor });
  }
  return captions;
});

const positionsOf = perRun((model) => captionsOf(model).map(({ at }) => at));

/** Returns the caption that applies after the event at position `cursor`. */
export function captionAt(model: RunModel, cursor: number): Caption {
  return captionsOf(model)[Math.max(0, firstAbove(positionsOf(model), cursor) - 1)]!;
}

/** Yields at most one draft for each event. */
function* drafts(model: RunModel): Generator<readonly [number, Draft]> {
  const { events } = model;
  const fixed = new Map([...operationCaptions(model), ...endings(model)]);
  for (const at of events.keys()) {
    const draft = fixed.get(at) ?? eventCaption(model, at);
    if (draft !== null) yield [at, draft];
  }
}

function eventCaption(model: RunModel, at: number): Draft | null {
  switch (model.events[at]!.kind) {
    case 'fault':
      return faultCaption(model, at);
    case 'start':
      return lifecycleCaption(model, at) ?? stepCaption(model, at);
    case 'crash':
    case 'halt':
    case 'pause':
    case 'resume':
      return lifecycleCaption(model, at);
    case 'deliver':
    case 'timer':
    case 'sync':
    case 'connection':
      return stepCaption(model, at);
    case 'mark':
    case 'send':
      // The caption of a restart is about the restart itself, so the node's first step is described one event later.
      return model.events[at - 1]?.why === 'restart' ? stepCaption(model, at - 1) : retryCaption(model, at);
    case 'drop':
      return lossCaption(model, at);
    default:
      return null;
  }
}

function opening({ nodes, clients, parts }: RunModel): string {
  if (parts.length > 0) return `Requests pass through ${listed(parts.map(({ name }) => name))}`;
  const start = nodes.length === 1 ? `The node ${nodes[0]} starts` : `${nodes.length} nodes start`;
  return clients.length === 0 ? start : `${start}, with ${counted(clients.length, 'client')}`;
}

/** Returns the captions for the violations of a run or, if it has none, for its conclusion. */
function endings(model: RunModel): readonly (readonly [number, Draft])[] {
  const { events, nodes, parts, record, states } = model;
  const { violations } = record.footer;
  if (violations.length > 0) {
    // If several violations are detected at one event, the first one is kept.
    return violations.toReversed().map((violation) => violationCaption(model, violation));
  }
  const last = events.length - 1;
  const { conclusion } = parts.length > 0 || !model.hasStates ? {} : narrationOf(model, '');
  const text = attempt(() => conclusion?.(picturedNodes<AnyShape>(nodes, states.at(last))));
  return typeof text === 'string' ? [[last, { kind: 'conclusion', text, nodes: [] }]] : [];
}

function violationCaption(model: RunModel, violation: Violation): readonly [number, Draft] {
  const { property, message, evidence, node } = violation;
  const draft = (text: string): Draft => ({ kind: 'violation', text, nodes: node === undefined ? [] : [node] });
  const at = model.placeOf(violation);
  if (!message.startsWith('not ')) {
    const detail = message.replace(`${property}: `, '');
    return [
      at,
      draft(`The property “${property}” ${detail.startsWith('does not') ? detail : `is violated: ${detail}`}`),
    ];
  }
  // A checker's message only names the consistency level, as in `not linearizable (key x)`.
  const verdict = `The history is ${message.split(/:| \(/)[0]}`;
  const named = readEvidence(evidence).operations ?? [];
  const operations = model.operations.filter(({ invoke }) => named.includes(invoke));
  if (operations.length === 0) return [at, draft(verdict)];
  const texts = operations.map((operation) => `“${describeOperation(operation)}”`);
  return [at, draft(`${verdict}: no valid order explains ${listed(texts)}`)];
}
