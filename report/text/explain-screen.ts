import { legible } from '../../checkers/report/legible.js';
import type { ChainLink, Mistake, Needed, PlacedEvent, SufficientSet, TurningPoint } from '../../search/index.js';
import { mistakeTexts, neededText, sufficientText, type Explanation } from '../../search/explain/explanation.js';
import { intervalOf, type FailingShare } from '../../search/explain/turning-point.js';
import type { Terminal } from './terminal.js';
import { counted, paragraph, secondsText } from './layout.js';

const PARTS_MAX = 8;
const LINKS_MAX = 40;
const BARS = '▁▂▃▄▅▆▇█';

/** What a failure needs, where it turned, and what led to it. */
export function explainScreen(explanation: Explanation, terminal: Terminal): string {
  const { file, property, message } = explanation;
  const { paint } = terminal;
  const title = `${paint('red', '✗')} ${paint('bold', legible(file))}   ${legible(property ?? '')}`;
  return [title, ...paragraph(legible(message), 4, terminal), '', ...explanationLines(explanation, terminal)].join(
    '\n',
  );
}

/**
 * The parts of an explanation without its title.
 *
 * @param linksMax of a longer chain only the end is told
 */
export function explanationLines(
  { file, needed, sufficient, turning, turned, chain, mistake }: Explanation,
  terminal: Terminal,
  linksMax = LINKS_MAX,
): string[] {
  const title = (text: string): string => `  ${terminal.paint('bold', text)}`;
  const links = chain.length > linksMax ? chain.filter(saysSomething) : chain;
  // To leave out a few would save no room.
  const skipped = links.length > linksMax + 3 ? links.length - linksMax : 0;
  // In hundredths of a second, all that a short run does would happen at once.
  const digits = (links.at(-1)?.time ?? 0) < 100_000 ? 3 : 2;
  const all = linksMax < LINKS_MAX ? `explain ${legible(file)}\` tells more` : `explain --html\` shows all`;
  const more = `… ${counted(skipped, 'event')} before; \`splitbrain ${all}`;
  return [
    ...(sufficient === undefined ? [] : [title('which of its faults suffice'), ...setLines(sufficient, terminal), '']),
    title('what it needs'),
    ...neededLines(needed, terminal),
    '',
    ...(turning === null ? [] : [title('where it turned'), ...turningLines(turning, turned, terminal), '']),
    title('how it came about'),
    ...(skipped === 0 ? [] : paragraph(more, 4, terminal)),
    ...links.slice(skipped).flatMap((link) => eventLines(link, terminal, digits)),
    ...(mistake === null
      ? []
      : ['', title('where the planted bug struck'), ...mistakeLines(mistake, terminal, digits)]),
  ];
}

/** A message that changed nothing where it arrived belongs into a diagram; in sentences, its effects say enough. */
export function saysSomething({ message, did }: ChainLink): boolean {
  if (message === undefined || did !== '' || message.isLost === true) return true;
  return message.from.some((name) => /^c\d+$/.test(name)) || /^answer|(on its way|decisive)$/.test(message.says);
}

/** An event with its time, on as many lines as it needs. */
export function eventLines({ time, says }: PlacedEvent, terminal: Terminal, digits = 2): string[] {
  const [first = '', ...rest] = paragraph(legible(says), 14, terminal);
  return [`${terminal.paint('dim', secondsText(time, digits).padStart(11))}   ${first.trimStart()}`, ...rest];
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
  const where = turned === null ? '' : `, at ${secondsText(turned.time)}: ${legible(turned.says)}`;
  return [
    ...paragraph(`event ${after.event}${where}`, 4, terminal),
    ...paragraph(
      `if chance goes on afresh before it, ${shareText(before)} of the runs fail; after it, ${shareText(after)}`,
      4,
      terminal,
    ),
    `    ${curve.map(({ failed, runs }) => BARS[Math.round((failed / runs) * (BARS.length - 1))]).join('')}   from the beginning to the failure`,
  ];
}

function shareText(share: FailingShare): string {
  const percent = (value: number): string => String(Math.round(value * 100));
  const [low, high] = intervalOf(share);
  return `${percent(share.failed / share.runs)} % (${percent(low)}–${percent(high)} %)`;
}
