/*
 * Narrates a failing run with the key steps and suspects of its report, so that the Stage and the terminal agree.
 */
import { legible } from '../../../checkers/report/legible.js';
import { groupBy } from '../../../collections/maps.js';
import { withoutGuesses } from '../../../diagnosis/explain/suspect.js';
import type { RunModel } from '../run-model.js';
import { captionAt, type Caption, type CaptionSequence } from './captions.js';

/** A key step, with the position of its event. */
export interface ReportedStep {
  readonly at: number;
  readonly says: string;
}

/** Returns the opening, a stop for each event of a key step, and the violation. */
export function reportCaptions(model: RunModel, steps: readonly ReportedStep[]): CaptionSequence {
  const { events, record, placeOf } = model;
  const byEvent = groupBy(steps, ({ at }) => at);
  const told = [...byEvent].map(([at, same]) => stepCaption(model, at, same)).sort((a, b) => a.at - b.at);
  const violationAt = placeOf(record.footer.violations[0]!);
  // The violation follows the step that causes it. If that step is the last event, they have to share a caption.
  const endsAt = Math.min(Math.max(violationAt, (told.at(-1)?.at ?? -1) + 1), events.length - 1);
  const shared = told.find(({ at }) => at === endsAt);
  const violation = {
    ...captionAt(model, violationAt),
    at: endsAt,
    isStop: true,
    ...(shared && { note: shared.text }),
  };
  const captions = [captionAt(model, -1), ...told.filter((caption) => caption !== shared), violation];
  return { captions, next: events.length, at: (cursor) => captions.findLast(({ at }) => at <= cursor) ?? captions[0]! };
}

/** The note is the reason of a suspect that ran in the step, or else the narration's sentence about the step. */
function stepCaption(model: RunModel, at: number, steps: readonly ReportedStep[]): Caption {
  const { id, node } = model.events[at]!;
  const suspect = withoutGuesses(model.record.explanation?.suspects).find(({ event }) => event === id);
  const narrated = captionAt(model, at);
  const plain = narrated.at === at && narrated.kind !== 'violation' ? narrated.text : undefined;
  const note = suspect === undefined ? plain : legible(`Suspect ${suspect.file}:${suspect.line}: ${suspect.says}`);
  return {
    at,
    text: steps.map(({ says }) => legible(says)).join('. '),
    ...(note !== undefined && { note }),
    kind: 'step',
    nodes: node === null ? [] : [node],
    isMajor: true,
    isStop: true,
    isDecisive: suspect !== undefined,
  };
}
