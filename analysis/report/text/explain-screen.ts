import { formatSeconds } from '../../../base/format-time.js';
import { shorten } from '../../../engine/content/format-plain.js';
import { legible } from '../../../checkers/report/legible.js';
import type {
  ChainLink,
  Mistake,
  Needed,
  PlacedEvent,
  SourcePosition,
  SteadyState,
  SufficientSet,
  Suspect,
  TurningPoint,
} from '../../diagnosis/index.js';
import { sourceText, type StepSource } from '../../diagnosis/explain/data-flow/source-position.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../diagnosis/explain/explanation.js';
import { periodText } from '../../diagnosis/explain/stall/steady-fact.js';
import { withoutGuesses } from '../../diagnosis/explain/suspect.js';
import { intervalOf, type FailingShare } from '../../diagnosis/explain/turning-point.js';
import { shellWord } from '../shell-words.js';
import type { Terminal } from './terminal.js';
import { counted, linesOf, paragraph, prose, proseWidth, widthOf } from './layout.js';

const PARTS_MAX = 8;
const LINKS_MAX = 12;
/** The text of a causal chain has only its end. The JSON report has all of it. */
const CHAIN_LINKS_MAX = 200;
/** With the violation and the commands, a story of this many lines fills a screen of 30. */
const STORY_LINES_MAX = 24;
const SENTENCE_LENGTH_MAX = 800;
const TEXT_INDENT = 12;
const PATH_LENGTH_MAX = 60;
const BARS = '▁▂▃▄▅▆▇█';

/** The searches that follow the key steps, because they take many runs. */
const FURTHER_SEARCHES = {
  sufficient: 'sufficient faults',
  needed: 'the needed parts',
  turning: 'the turning point (the event after which the failure became likely)',
  chain: 'the causal chain',
  mistake: 'the effect of the planted bug',
};
export type FurtherSearch = keyof typeof FURTHER_SEARCHES;

/** The reasons why a search has not finished. */
const SEARCH_LIMITS = {
  interruption: 'interrupted before these searches had finished',
  budget: '--full has a larger budget for these searches',
  fullBudget: 'the run is too long for these searches, unless `splitbrain shrink` shortens it',
};
type SearchLimit = keyof typeof SEARCH_LIMITS;

/** The parts of an explanation that are known before the further searches. Its chain may still be empty. */
export type KeyStory = Omit<Explanation, 'sufficient' | 'needed' | 'turning' | 'turned' | 'mistake'>;

/**
 * Formats the beginning of the output of `explain`: the violation, its key steps and the suspects.
 *
 * @param isFull whether to include the guesses
 */
export function keyStoryScreen(story: KeyStory, terminal: Terminal, isFull: boolean): string {
  const { file, property, message, details = [], notes = [] } = story;
  const { paint } = terminal;
  const title = `${paint('red', '✗')} ${paint('bold', legible(file))}   ${legible(property ?? '')}`;
  return [
    title,
    ...[message, ...details].flatMap((text) => paragraph(legible(text), 4, terminal)),
    ...notes.flatMap((note) => prose('note', note, terminal)),
    ...keyStoryLines(story, terminal, isFull),
  ].join('\n');
}

/**
 * Formats the sections of an explanation, without its title. The causal chain is included if `isFull` is true. If the
 * run could not be traced, the end of the chain replaces the key steps.
 */
export function explanationLines(explanation: Explanation, terminal: Terminal, isFull = false): string[] {
  return [...keyStoryLines(explanation, terminal, isFull), ...furtherLines(explanation, terminal, isFull)].slice(1);
}

function keyStoryLines(story: KeyStory, terminal: Terminal, isFull: boolean): string[] {
  const { file, suspects = [] } = story;
  const guesses = suspects.filter(({ isWeak }) => isWeak === true);
  const more = `    ${terminal.paint('dim', 'full chain:')} npx splitbrain explain ${shellWord(file)} --full`;
  const steady = story.steadyState === undefined ? [] : ['', ...steadyLines(story.steadyState, terminal)];
  const others = sections(terminal, {
    'key steps': [...locatedLines(briefSteps(story), terminal, isFull), ...(isFull || file === '' ? [] : [more])],
    suspects: suspectLines(withoutGuesses(suspects), terminal),
    guesses: isFull ? suspectLines(guesses, terminal) : [],
  });
  return [...steady, ...others];
}

/** Formats the results of the further searches. */
export function furtherLines(explanation: Explanation, terminal: Terminal, isFull: boolean): string[] {
  const { needed, sufficient, turning, turned, chain, mistake } = explanation;
  return sections(terminal, {
    'faults sufficient to cause the failure, before shrinking': sufficient ? setLines(sufficient, terminal) : [],
    'needed to reproduce': neededLines(needed, terminal),
    'turning point': turning ? turningLines(turning, turned, terminal) : [],
    'causal chain': isFull ? chainLines(chain, terminal) : [],
    'effect of the planted bug': mistake ? mistakeLines(mistake, terminal) : [],
  });
}

function chainLines(chain: readonly ChainLink[], terminal: Terminal): string[] {
  const earlier = chain.length - CHAIN_LINKS_MAX;
  const note = earlier > 0 ? [`    left out: ${counted(earlier, 'earlier event')}; --json has all`] : [];
  return [...note, ...locatedLines(chain.slice(-CHAIN_LINKS_MAX), terminal, true)];
}

/** Names the searches that a limit or Ctrl-C has prevented or cut short. */
export function leftOutLines(searches: readonly FurtherSearch[], limit: SearchLimit, terminal: Terminal): string[] {
  if (searches.length === 0) return [];
  const names = searches.map((search) => FURTHER_SEARCHES[search]).join(', ');
  return sections(terminal, { 'left out': paragraph(`${SEARCH_LIMITS[limit]}: ${names}`, 4, terminal) });
}

/** Formats each section that has any lines, after an empty line. */
function sections(terminal: Terminal, linesByTitle: Readonly<Record<string, readonly string[]>>): string[] {
  return Object.entries(linesByTitle).flatMap(([title, lines]) =>
    lines.length === 0 ? [] : ['', heading(title, terminal), ...lines],
  );
}

/** Without `isFull`, a step has only the position of its statement, and not that of its handler. */
function locatedLines(links: readonly ChainLink[], terminal: Terminal, isFull: boolean): string[] {
  const positionOf = (source: StepSource): string =>
    isFull ? sourceText(source) : statementText(source, clickablePosition);
  return links.flatMap((link) => stepLines(link, link.source && positionOf(link.source), terminal));
}

/** The parts of an explanation that the default report shows. */
export type BriefStory = Partial<
  Pick<Explanation, 'file' | 'steadyState' | 'keySteps' | 'chain' | 'suspects' | 'needed'>
>;

/** Formats the key steps, the settings that they need and the suspects, in as few lines as possible. */
export function briefStoryLines(story: BriefStory, terminal: Terminal): string[] {
  const { file, needed } = story;
  const suspects = withoutGuesses(story.suspects);
  const more =
    file === undefined ? '' : terminal.paint('dim', '   a summary of the counterexample; more: npx splitbrain explain');
  const settings = linesOf(legible(needed?.settings.join('; ') ?? ''), proseWidth(terminal) - TEXT_INDENT);
  const storyWith = (stepLinesOf: (link: ChainLink, terminal: Terminal) => string[]): string[] => [
    ...(story.steadyState === undefined ? [] : steadyLines(story.steadyState, terminal)),
    heading('key steps', terminal) + more,
    ...(settings[0] === '' ? [] : labelled('needs', settings, terminal)),
    ...briefSteps(story).flatMap((link) => stepLinesOf(link, terminal)),
    ...(suspects.length === 0 ? [] : [heading('suspects', terminal), ...suspectLines(suspects, terminal)]),
  ];
  const whole = storyWith(briefStepLines);
  // Without a suspect, the positions are the only pointers to the code.
  if (whole.length <= STORY_LINES_MAX || suspects.length === 0) return whole;
  const tight = storyWith(tightStepLines);
  return tight.length <= STORY_LINES_MAX ? tight : whole;
}

function steadyLines(state: SteadyState, terminal: Terminal): string[] {
  return [
    heading('steady state', terminal) + terminal.paint('dim', `   ${periodText(state)}`),
    ...state.facts.flatMap(({ aspect, says, position }) =>
      labelled(aspect, withPosition(says, position && briefPosition(position), terminal), terminal),
    ),
  ];
}

function heading(title: string, { paint }: Terminal): string {
  return `  ${paint('bold', title)}`;
}

function briefSteps({ keySteps = [], chain = [] }: BriefStory): readonly ChainLink[] {
  return keySteps.length > 0 ? keySteps : chain.filter(isNotable).slice(-LINKS_MAX);
}

/** Formats a step with the position of its statement. */
function briefStepLines(link: ChainLink, terminal: Terminal): string[] {
  const { source } = link;
  return stepLines(link, source && statementText(source, briefPosition), terminal);
}

/** Leaves out a position that needs a line of its own. `explain` shows them all. */
function tightStepLines(link: ChainLink, terminal: Terminal): string[] {
  const located = briefStepLines(link, terminal);
  const bare = stepLines(link, undefined, terminal);
  return located.length > bare.length ? bare : located;
}

/** A statement in a shared helper also gets the line that called it: `log.ts:12 via raft.ts:95`. */
function statementText(source: StepSource, positionText: (position: SourcePosition) => string): string {
  const { caller, statement = source } = source;
  if (caller === undefined) return positionText(statement);
  const call = caller.file === statement.file ? `line ${caller.line}` : briefPosition(caller);
  return `${positionText(statement)} via ${call}`;
}

/** A long path, as of an installed library, is cut to the name of its file, to save a line per step. */
function clickablePosition(position: SourcePosition): string {
  const { file, line } = position;
  return file.length > PATH_LENGTH_MAX ? briefPosition(position) : `${file}:${line}`;
}

function briefPosition({ file, line }: SourcePosition): string {
  return `${file.split(/[\\/]/).at(-1)}:${line}`;
}

function stepLines({ time, says }: ChainLink, position: string | undefined, terminal: Terminal): string[] {
  return labelled(formatSeconds(time), withPosition(says, position, terminal), terminal);
}

/** Wraps a sentence with the position of its code, which follows the text if there is room. */
function withPosition(says: string, position: string | undefined, terminal: Terminal): string[] {
  const width = widthOf(terminal) - TEXT_INDENT;
  const lines = linesOf(legible(says), width);
  if (position !== undefined) {
    const place = legible(position);
    const start = lines.at(-1)!.length + place.length + 2 <= width ? `${lines.pop()!}  ` : '';
    lines.push(start + terminal.paint('dim', place));
  }
  return lines;
}

function suspectLines(suspects: readonly Suspect[], terminal: Terminal): string[] {
  return suspects.flatMap(({ file, line, says, code }) => [
    ...paragraph(legible(`${file}:${line}  ${says}`), 4, terminal),
    ...(code === undefined
      ? []
      : [`      ${terminal.paint('dim', '│')} ${shorten(legible(code), widthOf(terminal, 9))}`]),
  ]);
}

/**
 * True if an event should be kept when a causal chain is shortened. A message that had no effect on its receiver is
 * omitted, unless it was lost or delayed, was necessary for the failure, or is a client request or response.
 */
export function isNotable({ message, did }: ChainLink): boolean {
  if (message === undefined || did !== '' || message.isLost === true) return true;
  return (
    message.from.some((name) => /^c\d+$/.test(name)) || /^response|(in flight|decisive)( \(.*\))?$/.test(message.says)
  );
}

/** Formats an event with its time, wrapped to the terminal width. */
export function eventLines({ time, says }: PlacedEvent, terminal: Terminal): string[] {
  return labelled(formatSeconds(time), linesOf(legible(says), proseWidth(terminal) - TEXT_INDENT), terminal);
}

function labelled(label: string, lines: readonly string[], terminal: Terminal): string[] {
  const first = `${terminal.paint('dim', label.padStart(TEXT_INDENT - 2))}  `;
  return lines.map((line, i) => (i === 0 ? first : ' '.repeat(TEXT_INDENT)) + line);
}

function mistakeLines(mistake: Mistake, terminal: Terminal): string[] {
  return [
    ...paragraph(legible(mistake.summary), 4, terminal),
    ...eventLines(mistake.step, terminal),
    ...mistakeTexts(mistake).flatMap((text) => paragraph(legible(text), TEXT_INDENT, terminal)),
  ];
}

function neededLines(needed: Needed, terminal: Terminal): string[] {
  const all = [...needed.faults, ...needed.operations];
  return [
    ...paragraph(neededText(needed), 4, terminal),
    ...all.slice(0, PARTS_MAX).flatMap(({ says }) => paragraph(`– ${legible(says)}`, 4, terminal)),
    ...(all.length > PARTS_MAX ? [`    and ${all.length - PARTS_MAX} more`] : []),
    ...needed.settings.flatMap((says) => paragraph(`– ${legible(says)}`, 4, terminal)),
  ];
}

function setLines(sets: readonly SufficientSet[], terminal: Terminal): string[] {
  const [sentence, ...others] = sufficientText(sets);
  const texts = [sentence, ...others.slice(0, PARTS_MAX).map((set) => `– ${set}`)];
  return [
    ...texts.flatMap((text) => paragraph(shorten(legible(text), SENTENCE_LENGTH_MAX), 4, terminal)),
    ...(others.length > PARTS_MAX ? [`    and ${others.length - PARTS_MAX} more`] : []),
  ];
}

function turningLines(
  { before, after, curve }: TurningPoint,
  turned: PlacedEvent | null,
  terminal: Terminal,
): string[] {
  const where = turned === null ? '' : `, at ${formatSeconds(turned.time, 2)}: ${legible(turned.says)}`;
  return [
    ...paragraph(`event ${after.event}${where}`, 4, terminal),
    ...paragraph(
      `re-running with new random choices from just before this event fails ${shareText(before)} of the time; from just after it, ${shareText(after)}`,
      4,
      terminal,
    ),
    `    ${curve.map(({ failed, runs }) => BARS[Math.round((failed / runs) * (BARS.length - 1))]).join('')}   failure rate, from the start of the run to the violation`,
  ];
}

function shareText(share: FailingShare): string {
  const percent = (value: number): string => String(Math.round(value * 100));
  const [low, high] = intervalOf(share);
  return `${percent(share.failed / share.runs)} % (${percent(low)}–${percent(high)} %)`;
}
