import { DOWN_AT_START } from '../../../../engine/protocol/given-state.js';
import { listed, subject } from '../../../../protocols/parts/narration.js';
import { givenStateName } from '../../../../scenarios/introductions.js';
import type { RunModel } from '../run-model.js';
import type { CaptionDraft } from './caption.js';
import { originalInTrace } from '../../../../engine/protocol/original-name.js';

type Words = Pick<CaptionDraft, 'text' | 'note'>;

const POSSIBLE = 'This state is possible, as far as the checks can tell';
const NEEDS_UNSEEN_EVENTS = 'This state is possible only through events that it does not show';
const WHERE_TO_TYPE = 'To type your own, click “settings”.';
/** A longer note would leave no room for the logs. */
const LINES_MAX = 7;

/** Gives the verdict on a state that has passed its checks, and says what it assumes. Returns null for any other run. */
export function possibleStateCaption({ record: { header, footer }, events, lastAt }: RunModel): Words | null {
  if (header.state === undefined || footer.violations.some(({ time }) => time === 0)) return null;
  const down = events.slice(0, lastAt(0) + 1).flatMap(({ why, node }) => (why === DOWN_AT_START ? node! : []));
  const notes = [
    header.stateUnseenEvents,
    header.stateAssumption,
    down.length === 0 ? undefined : `${subject(down, 'is', 'are')} down.`,
  ];
  const note = notes.filter((sentence) => sentence !== undefined).join(' ');
  return {
    text: header.stateUnseenEvents === undefined ? POSSIBLE : NEEDS_UNSEEN_EVENTS,
    ...(note !== '' && { note }),
  };
}

/** The first caption of a run with a given state. A built-in example also says where to type another state. */
export function givenStateOpening(model: RunModel): Words {
  const { scenario, settings } = model.record.header;
  const words = possibleStateCaption(model) ?? { text: 'The run starts from the given state' };
  const isExample =
    scenario === givenStateName(originalInTrace(model.record.header)) && settings?.['state'] === undefined;
  return isExample ? { ...words, note: `${words.note ?? ''} ${WHERE_TO_TYPE}`.trim() } : words;
}

/** If nothing happens in a given state, its conclusion is the only caption that is shown, so the verdict takes its first line. */
export function withStateVerdict(model: RunModel, conclusion: CaptionDraft): CaptionDraft {
  const verdict = possibleStateCaption(model);
  if (verdict === null) return conclusion;
  const { text, note = '' } = verdict;
  return { ...conclusion, text, note: `${note} ${conclusion.text}.`.trim() };
}

/** Names every violation of an impossible state. If there are several, the note has one line for each. */
export function impossibleStateCaption({ record }: RunModel): Words {
  const violations = record.footer.violations.filter(({ time }) => time === 0);
  const properties = listed(violations.map(({ property }) => `“${property}”`));
  const text = `This state is impossible. It violates ${properties}`;
  if (violations.length === 1) return { text: `${text}: ${violations[0]!.message}` };
  const lines = violations.map(({ property, message }) => `${property}: ${message}.`);
  if (lines.length > LINES_MAX)
    lines.splice(LINES_MAX - 1, Infinity, `Inspect lists the other ${lines.length - LINES_MAX + 1}.`);
  return { text, note: lines.join('\n') };
}
