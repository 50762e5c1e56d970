import { shorten } from '../../engine/content/format-plain.js';
import { formatSeconds } from '../../engine/time.js';
import { legible } from '../../checkers/report/legible.js';
import type {
  ChainLink,
  Mistake,
  Needed,
  PlacedEvent,
  SufficientSet,
  Suspect,
  TurningPoint,
} from '../../diagnosis/index.js';
import { sourceText } from '../../diagnosis/explain/data-flow/source-position.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../diagnosis/explain/explanation.js';
import { withoutGuesses } from '../../diagnosis/explain/suspect.js';
import { intervalOf, type FailingShare } from '../../diagnosis/explain/turning-point.js';
import { shellWord } from '../shell-words.js';
import type { Terminal } from './terminal.js';
import { linesOf, paragraph, proseWidth, widthOf } from './layout.js';

const PARTS_MAX = 8;
const LINKS_MAX = 12;
const TEXT_INDENT = 12;
/** Matches the place of a handler in a protocol, such as `onMessage.Vote`, but not the name of a program's function. */
const HANDLER_PATH = /^on(Start$|[A-Z]\w+\.)/;
const BARS = '▁▂▃▄▅▆▇█';

/**
 * Formats the output of `explain`, which shows the key steps of a failure, the faults needed to reproduce it, and the
 * event after which it became likely.
 *
 * @param isFull whether to include the full causal chain
 */
export function explainScreen(explanation: Explanation, terminal: Terminal, isFull = false): string {
  const { file, property, message, details = [] } = explanation;
  const { paint } = terminal;
  const title = `${paint('red', '✗')} ${paint('bold', legible(file))}   ${legible(property ?? '')}`;
  return [
    title,
    ...[message, ...details].flatMap((text) => paragraph(legible(text), 4, terminal)),
    '',
    ...explanationLines(explanation, terminal, isFull),
  ].join('\n');
}

/**
 * Formats the sections of an explanation, without its title. The causal chain is included if `isFull` is true. If the
 * run could not be traced, the end of the chain replaces the key steps.
 */
export function explanationLines(explanation: Explanation, terminal: Terminal, isFull = false): string[] {
  const { file, suspects = [], needed, sufficient, turning, turned, chain, mistake } = explanation;
  const guesses = suspects.filter(({ isWeak }) => isWeak === true);
  const section = (title: string, lines: readonly string[]): string[] =>
    lines.length === 0 ? [] : ['', heading(title, terminal), ...lines];
  const located = (links: readonly ChainLink[]): string[] =>
    links.flatMap((link) => stepLines(link, link.source && sourceText(link.source), terminal));
  const more = `    ${terminal.paint('dim', 'full chain:')} npx splitbrain explain ${shellWord(file)} --full`;
  return [
    ...section('key steps', [...located(briefSteps(explanation)), ...(isFull || file === '' ? [] : [more])]),
    ...section('suspects', suspectLines(withoutGuesses(suspects), terminal)),
    ...section('guesses', isFull ? suspectLines(guesses, terminal) : []),
    ...section(
      'faults sufficient to cause the failure, before shrinking',
      sufficient ? setLines(sufficient, terminal) : [],
    ),
    ...section('needed to reproduce', neededLines(needed, terminal)),
    ...section('turning point', turning ? turningLines(turning, turned, terminal) : []),
    ...section('causal chain', isFull ? located(chain) : []),
    ...section('effect of the planted bug', mistake ? mistakeLines(mistake, terminal) : []),
  ].slice(1);
}

/** The parts of an explanation that the default report shows. */
export type BriefStory = Partial<Pick<Explanation, 'file' | 'keySteps' | 'chain' | 'suspects' | 'needed'>>;

/** Formats the key steps, the settings that they need and the suspects, in as few lines as possible. */
export function briefStoryLines(story: BriefStory, terminal: Terminal): string[] {
  const { file, needed } = story;
  const suspects = withoutGuesses(story.suspects);
  const more = file === undefined ? '' : terminal.paint('dim', '   more: npx splitbrain explain');
  const settings = linesOf(legible(needed?.settings.join('; ') ?? ''), proseWidth(terminal) - TEXT_INDENT);
  return [
    heading('key steps', terminal) + more,
    ...(settings[0] === '' ? [] : labelled('needs', settings, terminal)),
    ...briefSteps(story).flatMap((link) => briefStepLines(link, terminal)),
    ...(suspects.length === 0 ? [] : [heading('suspects', terminal), ...suspectLines(suspects, terminal)]),
  ];
}

function heading(title: string, { paint }: Terminal): string {
  return `  ${paint('bold', title)}`;
}

function briefSteps({ keySteps = [], chain = [] }: BriefStory): readonly ChainLink[] {
  return keySteps.length > 0 ? keySteps : chain.filter(isNotable).slice(-LINKS_MAX);
}

/** Formats a step with the position of its statement. A handler is known by its message, so it gets no extra line. */
function briefStepLines(link: ChainLink, terminal: Terminal): string[] {
  const bare = stepLines(link, undefined, terminal);
  if (link.source === undefined) return bare;
  const { file, line } = link.source.statement ?? link.source;
  const lines = stepLines(link, `${file.split(/[\\/]/).at(-1)}:${line}`, terminal);
  return HANDLER_PATH.test(link.source.handler) && lines.length > bare.length ? bare : lines;
}

/** Formats a step with the position of its code, which follows the text if there is room. */
function stepLines(link: ChainLink, position: string | undefined, terminal: Terminal): string[] {
  const width = widthOf(terminal) - TEXT_INDENT;
  const lines = linesOf(legible(link.says), width);
  if (position !== undefined) {
    const place = legible(position);
    const start = lines.at(-1)!.length + place.length + 2 <= width ? `${lines.pop()!}  ` : '';
    lines.push(start + terminal.paint('dim', place));
  }
  return labelled(formatSeconds(link.time), lines, terminal);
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
  return [sentence, ...others.map((set) => `– ${set}`)].flatMap((text) => paragraph(legible(text), 4, terminal));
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
