/*
 * Captions narrate a run for an audience, one plain sentence at a time. Unlike the story, which lists events so that
 * they can be looked up, captions say what an event means, and skip the events that mean nothing new.
 */
import { counted } from '../../../../checkers/values.js';
import { SETUP_MARK } from '../../../../engine/clients/setup-phase.js';
import { shorten } from '../../../../engine/content/format-plain.js';
import { listed, sentences, subject } from '../../../../protocols/parts/narration.js';
import { isIntroductionName } from '../../../../scenarios/introductions.js';
import { topicOf, type Caption, type CaptionDraft } from './caption.js';
import { faultCaption, lifecycleCaption } from './fault-captions.js';
import { givenStateOpening, withStateVerdict } from './given-state-captions.js';
import { Glossary } from './glossary.js';
import { lossCaption } from './loss-captions.js';
import { lostCommitCaption } from '../lost-commits.js';
import { operationCaption, retryCaption } from './operation-captions.js';
import { narrationOf, perRun, previewLength } from '../protocol-views.js';
import { RequestOrigins, type RequestOrigin } from './request-origins.js';
import { resultCaption } from './result-captions.js';
import type { RunModel } from '../run-model.js';
import { redirectCaption, stepCaption } from './step-captions.js';
import { StopChooser } from './stops.js';
import { nodeFacts } from '../node-summary.js';

export type { Caption };

/** The number of captions on one topic that are major. The count starts again at each fault. */
const MAJOR_PER_TOPIC = { protocol: 3, client: 2, message: 1 } as Partial<Record<Caption['kind'], number>>;
const TEXT_MAX = 240;

/** In a long run, the caption at a position is searched among this many events before it. */
const LOOK_BACK = 2_048;
/** Describing one of these events needs the states around it, so that search skips it unless it changes a role. */
const STEP_KINDS: ReadonlySet<string> = new Set(['deliver', 'timer', 'sync', 'connection', 'send', 'mark']);
/** The caption of one of these events already says that its nodes are not running. */
const STOPPING_KINDS: ReadonlySet<string> = new Set(['crash', 'pause']);

/** The captions of a run from some position on. */
export interface CaptionSequence {
  /** The captions that are known so far, in ascending order of position. */
  readonly captions: readonly Caption[];
  /** The position of the first event that has not been read. */
  readonly next: number;
  /** Reads the events up to the position `cursor`, and returns the caption that applies there. */
  at(cursor: number): Caption;
}

/** Writes the captions of a run in order, and only as far as they are needed, because that replays every state. */
class CaptionScan implements CaptionSequence {
  readonly captions: Caption[];
  private readonly counts = new Map<string, number>();
  private readonly seen = new Set<CaptionDraft['topic']>();
  private readonly stops: StopChooser;
  private readonly origins: RequestOrigins;
  /** The sentence of the latest caption, as it was drafted. */
  private lastDraft = '';

  /**
   * @param next the position of the first event that has not been read
   * @param first the caption that applies before that event
   */
  constructor(
    private readonly model: RunModel,
    public next = 0,
    first: Caption = openingCaption(model),
  ) {
    this.captions = [first];
    const glossary = next === 0 && isIntroduction(model) ? narrationOf(model, '').glossary : undefined;
    this.stops = new StopChooser(new Glossary(glossary));
    this.origins = new RequestOrigins(model);
  }

  at(cursor: number): Caption {
    const { model, captions } = this;
    for (; this.next <= Math.min(cursor, model.events.length - 1); this.next++) {
      const origin = this.origins.read(this.next);
      const draft = draftAt(model, this.next, origin);
      if (draft !== null && !isSuperseded(model, this.next, draft)) this.add(this.next, draft, origin);
    }
    return captions.findLast(({ at }) => at <= cursor) ?? captions[0]!;
  }

  private add(at: number, draft: CaptionDraft, origin: RequestOrigin | undefined): void {
    const { kind, nodes, topic, isDecisive, once, entry } = draft;
    const { captions, counts, seen } = this;
    if (kind === 'fault') counts.clear();
    const count = typeof topic === 'string' ? this.countOf(topic) : Infinity;
    const isNew = this.stops.isNew(draft, origin);
    const isAwaited = isNew && topic !== null && origin?.isManual === true;
    const isFirst = topic === undefined || isAwaited || count === 1;
    const isMajor = isFirst || count <= (MAJOR_PER_TOPIC[kind] ?? 1);
    if (this.isLeftOut(at, draft, isMajor, isNew) || (once !== undefined && this.countOf(once) > 1)) return;
    this.lastDraft = draft.text;
    const stop = this.stops.choose(draft, origin);
    const { text, note } = { ...draft, ...stop };
    // A presenter shows the same step of a second request again, but automatic playback need not wait for it.
    const isRetold = text !== draft.text && !isFirst;
    captions.push({
      at,
      ...(note !== undefined && { note }),
      ...(entry !== undefined && { entry }),
      text: sentenceOf(text),
      kind,
      nodes,
      isMajor: isMajor && !isRetold,
      isStop: stop !== null,
      isRepeat: seen.has(topic),
      isDecisive: isDecisive === true && isFirst,
    });
    if (topic !== undefined) seen.add(topic);
  }

  /** Counts one more draft with this topic since the latest fault. */
  private countOf(topic: string): number {
    const count = (this.counts.get(topic) ?? 0) + 1;
    this.counts.set(topic, count);
    return count;
  }

  private isLeftOut(at: number, draft: CaptionDraft, isMajor: boolean, isNew: boolean): boolean {
    const { text, explains, topic, kind } = draft;
    const { model } = this;
    const last = this.captions.at(-1)!;
    // The conclusion of a given state repeats its verdict, and adds a note.
    if (kind === 'conclusion' && last.kind === 'opening') return false;
    if (text === this.lastDraft || sentenceOf(text) === last.text) return true;
    if (isMajor) return false;
    if (last.kind === 'violation') return true;
    const gapUs = model.timeOf(at) - model.timeOf(last.at);
    const isSimultaneousRoutine = topic === null && gapUs === 0;
    if (explains === true || (isNew && !isSimultaneousRoutine)) return false;
    // Routine captions leave the previous caption in place for as long as a message takes to arrive.
    return gapUs < model.flightUs;
  }
}

function endingAt(model: RunModel, at: number, own: CaptionDraft | null): CaptionDraft | null {
  const result = resultCaption(model, at, STOPPING_KINDS.has(model.events[at]!.kind) ? own?.nodes : []);
  return result !== null && model.timeOf(at) === 0 ? withStateVerdict(model, result) : result;
}

function draftAt(model: RunModel, at: number, origin: RequestOrigin | undefined): CaptionDraft | null {
  const own =
    lostCommitCaption(model, at) ??
    operationCaption(model, at) ??
    eventCaption(model, at, origin) ??
    (origin?.isManual === true ? redirectCaption(model, at, origin.operation) : null);
  const result = endingAt(model, at, own);
  if (result === null || own === null) return result ?? own;
  // The last event of a quiet run is often a fault that the user has injected, or the answer to the user's request.
  if (own.kind === 'fault') {
    const text = sentences(own.text, result.text);
    const fits = result.kind === 'conclusion' && text.length < TEXT_MAX;
    return fits ? { ...result, text } : { ...result, note: sentenceOf(own.text) };
  }
  if (origin === undefined) return result;
  const { operation, isManual, isNotable } = origin;
  const isNews = isManual || (isNotable && operation.outcome !== 'ok');
  const isAnswer = isNews && at === (operation.abandonedAt ?? operation.endsAt);
  return isAnswer ? { ...result, text: sentences(own.text, result.text) } : result;
}

/**
 * True if a routine step is followed at the same instant by one of the same kind and node, whose result the picture shows.
 * For example, n1 changes its vote to n2, and at once to n3.
 */
function isSuperseded(model: RunModel, at: number, draft: CaptionDraft): boolean {
  const { events } = model;
  const { node, time, name } = events[at]!;
  if (draft.kind !== 'protocol' || draft.topic !== null) return false;
  const labelAt = (position: number): string => JSON.stringify(nodeFacts(model, node!, position));
  for (let next = at + 1; events[next]?.time === time && events[next]!.kind !== 'fault'; next++) {
    const other = events[next]!;
    if (other.node !== node || other.kind !== 'deliver' || other.name !== name) continue;
    const later = stepCaption(model, next);
    if (later !== null && topicOf(later.text) === topicOf(draft.text) && labelAt(next) !== labelAt(at)) return true;
  }
  return false;
}

function sentenceOf(text: string): string {
  return shorten(text, TEXT_MAX).replace(/(?<![.…?!])$/, '.');
}

/** True for a run of a scenario that introduces its protocol to an audience. */
export function isIntroduction({ record }: RunModel): boolean {
  return isIntroductionName(record.header.scenario);
}

const scanOf = perRun((model) => new CaptionScan(model));

/** Returns the scan for playback from a position. It is complete, unless the run is long. */
export function scanFrom(model: RunModel, cursor: number): CaptionSequence {
  if (previewLength(model) < model.events.length) return new CaptionScan(model, cursor + 1, captionAt(model, cursor));
  captionsOf(model);
  return scanOf(model);
}

/** Returns all captions of a run in ascending order of position, starting with the opening. */
export function captionsOf(model: RunModel): readonly Caption[] {
  scanOf(model).at(Infinity);
  return scanOf(model).captions;
}

/** Returns the caption that applies after the event at position `cursor`. */
export function captionAt(model: RunModel, cursor: number): Caption {
  const last = Math.min(cursor, model.events.length - 1);
  if (last < previewLength(model)) return scanOf(model).at(last);
  const quiet = plainCaption('message', 'The run continues');
  for (let at = last; at >= Math.max(0, last - LOOK_BACK); at--) {
    const { kind, role } = model.events[at]!;
    if (at < last && role === undefined && STEP_KINDS.has(kind)) continue;
    const caption = new CaptionScan(model, at, quiet).at(at);
    if (caption !== quiet) return caption;
  }
  return { ...quiet, at: last };
}

function plainCaption(kind: Caption['kind'], text: string): Caption {
  return { at: -1, text: `${text}.`, kind, nodes: [], isMajor: false, isStop: false };
}

/** The position at which the set-up phase has succeeded, or -1. */
const setupEndOf = perRun(({ events, clients }) =>
  events.findIndex(({ kind, name, node }) => kind === 'mark' && name === SETUP_MARK && clients.includes(node!)),
);

function eventCaption(model: RunModel, at: number, origin: RequestOrigin | undefined): CaptionDraft | null {
  // The migrations and logins of a set-up would use up the major captions before the first request.
  if (at < setupEndOf(model)) return null;
  if (at === setupEndOf(model)) return { kind: 'client', text: 'The set-up is done', nodes: [] };
  switch (model.events[at]!.kind) {
    case 'fault':
      return faultCaption(model, at);
    case 'start':
      return lifecycleCaption(model, at) ?? (isOpeningStart(model, at) ? null : stepCaption(model, at));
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
      if (isOpeningStart(model, model.positionOf(model.events[at]!.cause) ?? -1)) return firstStepCaption(model, at);
      // The caption of a restart is about the restart itself, so the node's first step is described one event later.
      return model.events[at - 1]?.why === 'restart' ? stepCaption(model, at - 1) : retryCaption(model, at, origin);
    case 'drop':
      return lossCaption(model, at);
    default:
      return null;
  }
}

/** True if a run opens with a problem or a given state, which is shown before anything happens. */
export function hasStillOpening(model: RunModel): boolean {
  return model.record.header.state !== undefined || problemOf(model) !== undefined;
}

function isOpeningStart(model: RunModel, at: number): boolean {
  const { kind, time, why } = model.events[at] ?? {};
  return kind === 'start' && time === 0 && why === 'first' && hasStillOpening(model);
}

/** After a still opening, a node's first step is described at the first event that it causes. */
function firstStepCaption(model: RunModel, at: number): CaptionDraft | null {
  const { cause } = model.events[at]!;
  return model.events[at - 1]!.cause === cause && model.events[at - 1]!.kind !== 'start'
    ? null
    : stepCaption(model, model.positionOf(cause)!);
}

function problemOf(model: RunModel): string | undefined {
  return isIntroduction(model) && model.record.header.state === undefined ? narrationOf(model, '').problem : undefined;
}

function openingCaption(model: RunModel): Caption {
  const problem = problemOf(model);
  if (problem === undefined && model.record.header.state !== undefined) {
    const { text, ...note } = givenStateOpening(model);
    return { ...plainCaption('opening', text), ...note };
  }
  if (problem === undefined) return plainCaption('opening', opening(model));
  const { clients } = model;
  const askers =
    clients.length === 0 ? '' : ` ${subject(clients, 'is a client, and sends', 'are clients, and send')} requests.`;
  const note = `Each coloured shape is a computer, called a node.${askers}`;
  return { ...plainCaption('opening', `The problem: ${problem}`), note, isMajor: true };
}

function opening(model: RunModel): string {
  const { nodes, clients, parts } = model;
  if (parts.length > 0) return `Requests pass through ${listed(parts.map(({ name }) => name))}`;
  const start = nodes.length === 1 ? `The node ${nodes[0]} starts` : `${nodes.length} nodes start`;
  if (setupEndOf(model) >= 0) return `${start}, and the set-up phase begins`;
  return clients.length === 0 ? start : `${start}, with ${counted(clients.length, 'client')}`;
}
