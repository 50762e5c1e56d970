import { formatSeconds } from '../../engine/time.js';
import { legible } from '../../checkers/report/legible.js';
import type { ChainLink, Mistake, Needed, PlacedEvent, SufficientSet, TurningPoint } from '../../search/index.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../search/explain/explanation.js';
import { intervalOf, type FailingShare } from '../../search/explain/turning-point.js';
import type { Terminal } from './terminal.js';
import { counted, paragraph } from './layout.js';

const PARTS_MAX = 8;
const LINKS_MAX = 40;
const BARS = '▁▂▃▄▅▆▇█';

/**
 * Formats the output of `explain`, which shows the faults needed to reproduce a failure, the event after which the
 * failure became likely, and the chain of events that led to it.
 */
export function explainScreen(explanation: Explanation, terminal: Terminal): string {
  const { file, property, message } = explanation;
  const { paint } = terminal;
  const title = `${paint('red', '✗')} ${paint('bold', legible(file))}   ${legible(property ?? '')}`;
  return [title, ...paragraph(legible(message), 4, terminal), '', ...explanationLines(explanation, terminal)].join(
    '\n',
  );
}

/**
 * Formats the sections of an explanation, without its title.
 *
 * @param linksMax the number of events to show if the causal chain has to be shortened; the most recent events are kept
 */
export function explanationLines(
  { file, needed, sufficient, turning, turned, chain, mistake }: Explanation,
  terminal: Terminal,
  linksMax = LINKS_MAX,
): string[] {
  const title = (text: string): string => `  ${terminal.paint('bold', text)}`;
  const links = chain.length > linksMax ? chain.filter(isNotable) : chain;
  // Omitting only a few events would not save any space.
  const skipped = links.length > linksMax + 3 ? links.length - linksMax : 0;
  // Very short runs need a third decimal, or all their events would show the same time.
  const digits = (links.at(-1)?.time ?? 0) < 100_000 ? 3 : 2;
  const all = linksMax < LINKS_MAX ? `explain ${legible(file)}\` to see more` : `explain --html\` to see all of them`;
  const more = `… ${counted(skipped, 'earlier event')} omitted; run \`splitbrain ${all}`;
  return [
    ...(sufficient === undefined
      ? []
      : [title('faults sufficient to cause the failure'), ...setLines(sufficient, terminal), '']),
    title('needed to reproduce'),
    ...neededLines(needed, terminal),
    '',
    ...(turning === null ? [] : [title('turning point'), ...turningLines(turning, turned, terminal), '']),
    title('causal chain'),
    ...(skipped === 0 ? [] : paragraph(more, 4, terminal)),
    ...links.slice(skipped).flatMap((link) => eventLines(link, terminal, digits)),
    ...(mistake === null ? [] : ['', title('effect of the planted bug'), ...mistakeLines(mistake, terminal, digits)]),
  ];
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
export function eventLines({ time, says }: PlacedEvent, terminal: Terminal, digits = 2): string[] {
  const [first = '', ...rest] = paragraph(legible(says), 14, terminal);
  return [`${terminal.paint('dim', formatSeconds(time, digits).padStart(11))}   ${first.trimStart()}`, ...rest];
}

function mistakeLines(mistake: Mistake, terminal: Terminal, digits: number): string[] {
  return [
    ...paragraph(legible(mistake.summary), 4, terminal),
    ...eventLines(mistake.step, terminal, digits),
    ...mistakeTexts(mistake).flatMap((text) => paragraph(legible(text), 14, terminal)),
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
