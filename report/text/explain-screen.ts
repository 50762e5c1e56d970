import { formatSeconds } from '../../engine/time.js';
import { legible } from '../../checkers/report/legible.js';
import type { ChainLink, Mistake, Needed, PlacedEvent, SufficientSet, TurningPoint } from '../../diagnosis/index.js';
import { sourceText } from '../../diagnosis/explain/data-flow/source-position.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../diagnosis/explain/explanation.js';
import { intervalOf, type FailingShare } from '../../diagnosis/explain/turning-point.js';
import { shellWord } from '../reproduce.js';
import type { Terminal } from './terminal.js';
import { linesOf, paragraph, proseWidth, widthOf } from './layout.js';

const PARTS_MAX = 8;
const LINKS_MAX = 12;
const TEXT_INDENT = 14;
const BARS = '▁▂▃▄▅▆▇█';

/**
 * Formats the output of `explain`, which shows the key steps of a failure, the faults needed to reproduce it, and the
 * event after which it became likely.
 *
 * @param isFull whether to include the full causal chain
 */
export function explainScreen(explanation: Explanation, terminal: Terminal, isFull = false): string {
  const { file, property, message } = explanation;
  const { paint } = terminal;
  const title = `${paint('red', '✗')} ${paint('bold', legible(file))}   ${legible(property ?? '')}`;
  return [
    title,
    ...paragraph(legible(message), 4, terminal),
    '',
    ...explanationLines(explanation, terminal, isFull),
  ].join('\n');
}

/**
 * Formats the sections of an explanation, without its title. The causal chain is included if `isFull` is true. If the
 * run could not be traced, the end of the chain replaces the key steps.
 */
export function explanationLines(explanation: Explanation, terminal: Terminal, isFull = false): string[] {
  const { file, needed, sufficient, turning, turned, chain, mistake } = explanation;
  const section = (title: string, lines: readonly string[]): string[] => sectionLines(title, lines, terminal);
  const steps = briefSteps(explanation);
  const digits = digitsFor(steps.length > 0 ? steps : chain);
  const more = `    ${terminal.paint('dim', 'full chain:')} npx splitbrain explain ${shellWord(file)} --full`;
  return [
    ...keyStepLines(steps, terminal),
    ...(isFull || file === '' ? [] : [more]),
    ...(sufficient === undefined
      ? []
      : section('faults sufficient to cause the failure', setLines(sufficient, terminal))),
    ...section('needed to reproduce', neededLines(needed, terminal)),
    ...(turning === null ? [] : section('turning point', turningLines(turning, turned, terminal))),
    ...(isFull
      ? section(
          'causal chain',
          chain.flatMap((link) => stepLines(link, terminal, digits)),
        )
      : []),
    ...(mistake === null ? [] : section('effect of the planted bug', mistakeLines(mistake, terminal, digits))),
  ].slice(1);
}

/** Formats the section with the key steps, after an empty line. */
export function keyStepLines(steps: readonly ChainLink[], terminal: Terminal): string[] {
  const lines = steps.flatMap((link) => stepLines(link, terminal, digitsFor(steps)));
  return sectionLines('key steps', lines, terminal);
}

function sectionLines(title: string, lines: readonly string[], terminal: Terminal): string[] {
  return ['', `  ${terminal.paint('bold', title)}`, ...lines];
}

/** Very short runs need a third decimal, or all their events would show the same time. */
function digitsFor(links: readonly ChainLink[]): number {
  return (links.at(-1)?.time ?? 0) < 100_000 ? 3 : 2;
}

function briefSteps({ keySteps = [], chain }: Explanation): readonly ChainLink[] {
  return keySteps.length > 0 ? keySteps : chain.filter(isNotable).slice(-LINKS_MAX);
}

/** Formats a step with the position of its code, which follows the text if there is room. */
function stepLines(link: ChainLink, terminal: Terminal, digits: number): string[] {
  const width = widthOf(terminal) - TEXT_INDENT;
  const lines = linesOf(legible(link.says), width);
  if (link.source !== undefined) {
    const place = legible(sourceText(link.source));
    const start = lines.at(-1)!.length + place.length + 2 <= width ? `${lines.pop()!}  ` : '';
    lines.push(start + terminal.paint('dim', place));
  }
  return withTime(link, lines, terminal, digits);
}

/**
 * True if an event should be kept when a causal chain is shortened. A message that had no effect on its receiver is
 * omitted, unless it was lost or delayed, was necessary for the failure, or is a client request or response.
 */
export function isNotable({ message, did }: ChainLink): boolean {
  if (message === undefined || did !== '' || message.isLost === true) return true;
  return message.from.some((name) => /^c\d+$/.test(name)) || /^response|(in flight|decisive)$/.test(message.says);
}

/** Formats an event with its time, wrapped to the terminal width. */
export function eventLines(event: PlacedEvent, terminal: Terminal, digits = 2): string[] {
  return withTime(event, linesOf(legible(event.says), proseWidth(terminal) - TEXT_INDENT), terminal, digits);
}

function withTime({ time }: PlacedEvent, lines: readonly string[], terminal: Terminal, digits: number): string[] {
  const first = `${terminal.paint('dim', formatSeconds(time, digits).padStart(TEXT_INDENT - 3))}   `;
  return lines.map((line, i) => (i === 0 ? first : ' '.repeat(TEXT_INDENT)) + line);
}

function mistakeLines(mistake: Mistake, terminal: Terminal, digits: number): string[] {
  return [
    ...paragraph(legible(mistake.summary), 4, terminal),
    ...eventLines(mistake.step, terminal, digits),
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
