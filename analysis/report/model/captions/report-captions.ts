/*
 * Narrates a failing run with the key steps and suspects of its report, so that the Stage and the terminal agree.
 */
import { legible } from '../../../../checkers/report/legible.js';
import { withoutGuesses, type Suspect } from '../../../diagnosis/explain/suspect.js';
import { messageText } from '../message-label.js';
import { narrationOf } from '../protocol-views.js';
import type { RunModel } from '../run-model.js';
import { describeEvent } from '../../../diagnosis/event-in-words.js';
import { effectsOf } from '../step-effects.js';
import { captionAt, type Caption, type CaptionSequence } from './captions.js';
import { stepCaption } from './step-captions.js';

/** A key step, with the position of its event. */
export interface ReportedStep {
  readonly at: number;
  readonly says: string;
}

/** Returns the opening, a stop for each event of a key step, and the violation. */
export function reportCaptions(model: RunModel, steps: readonly ReportedStep[]): CaptionSequence {
  const { events, record, placeOf } = model;
  const byEvent = Map.groupBy(steps, ({ at }) => at);
  const told = [...byEvent].map(([at, same]) => keyStepCaption(model, at, same)).sort((a, b) => a.at - b.at);
  const violationAt = placeOf(record.footer.violations[0]!);
  // The violation follows the step that causes it. If that step is the last event, they have to share a caption.
  const endsAt = Math.min(Math.max(violationAt, (told.at(-1)?.at ?? -1) + 1), events.length - 1);
  const shared = told.find(({ at }) => at === endsAt);
  const result = captionAt(model, violationAt);
  const violation = {
    ...result,
    at: endsAt,
    isStop: true,
    ...(shared && { note: `${shared.note ?? shared.text}\n${result.note ?? ''}`.trim() }),
  };
  const captions = [captionAt(model, -1), ...told.filter((caption) => caption !== shared), violation];
  return { captions, next: events.length, at: (cursor) => captions.findLast(({ at }) => at <= cursor) ?? captions[0]! };
}

/**
 * The headline is a plain sentence, and the note is the report's line. The reason of a suspect that ran in the step
 * replaces the headline or, if the narration calls the step decisive, the line.
 */
function keyStepCaption(model: RunModel, at: number, steps: readonly ReportedStep[]): Caption {
  const { id, node } = model.events[at]!;
  const suspect = withoutGuesses(model.record.explanation?.suspects).find(({ event }) => event === id);
  const line = steps.map(({ says }) => legible(says)).join('. ');
  const { headline, note } = suspect
    ? suspectWords(model, at, suspect, line)
    : { headline: plainSentence(model, at), note: line };
  // The report of an overload is about trends, such as a growing queue, which no sentence about one event can tell.
  const isTrend = model.record.about?.unrecovered?.some(({ isOverloaded }) => isOverloaded) === true;
  return {
    at,
    ...(isTrend ? { text: line } : { text: legible(headline), note }),
    kind: 'step',
    nodes: node === null ? [] : [node],
    isMajor: true,
    isStop: true,
    isDecisive: suspect !== undefined,
  };
}

function suspectWords(
  model: RunModel,
  at: number,
  suspect: Suspect,
  line: string,
): { readonly headline: string; readonly note: string } {
  const location = `Suspect ${suspect.file}:${suspect.line}`;
  const isNarrated = narrationOf(model, model.events[at]!.node ?? '').caption !== undefined;
  const told = isNarrated ? stepCaption(model, at) : null;
  return told?.isDecisive === true
    ? { headline: `${told.text}.`, note: legible(`${location}: ${suspect.says}`) }
    : { headline: `${suspect.says}.`, note: `${legible(location)}: ${line}` };
}

/** Returns the narration's sentence about an event. A fault that stops nodes is narrated at the last of them. */
function plainSentence(model: RunModel, at: number): string {
  const { events, positionOf } = model;
  const stopped =
    events[at]!.kind === 'fault' ? [...effectsOf(events, at, 'crash'), ...effectsOf(events, at, 'pause')] : [];
  const narratedAt = positionOf((stopped.at(-1) ?? events[at]!).id)!;
  const narrated = captionAt(model, narratedAt);
  const isOwn = narrated.at === narratedAt && narrated.kind !== 'violation' && narrated.kind !== 'conclusion';
  return isOwn ? narrated.text : `${routineSentence(model, narratedAt)}.`;
}

/** Describes an event that the narration passes over. */
function routineSentence(model: RunModel, at: number): string {
  const event = model.events[at]!;
  const told = event.kind === 'deliver' || event.kind === 'timer' ? stepCaption(model, at) : null;
  if (told !== null) return told.text;
  const sent = model.messages.begunBy.get(at);
  if (sent?.outcome === 'lost') return `${sent.from} sends ${messageText(model, sent)}, which never reaches ${sent.to}`;
  const received = event.kind === 'deliver' ? model.messages.endedBy.get(at) : undefined;
  return received
    ? `${received.to} receives ${messageText(model, received)} from ${received.from}`
    : describeEvent(event);
}
