import { percentAnswered } from '../../../scenarios/cap/availability.js';
import { EACH_ALONE } from '../../../scenarios/cap/cuts.js';
import type { CapListing, CapRow } from '../json/cap-report.js';
import {
  classSentences,
  exceptionSentences,
  faultFreeSentences,
  openingSentence,
  termSentences,
  verdictWords,
} from './cap-answer.js';
import { DURATION_LIMIT, PARTITIONS_LEGEND, SERVICE_LEGEND, shortLegend, summaryLegend } from './cap-legend.js';
import { rangeText, servedWords, sideWords, type Classified } from './cap-sides.js';
import type { Terminal } from './terminal.js';
import { aligned, dimParagraph, durationText, hangingParagraph, joinedBlocks, paragraph, prose } from './layout.js';
import { table } from './table.js';

/** The terminal width from which the table has room for the stores and their configurations. */
const ONE_LINE_COLUMNS_MIN = 118;
const WEAK_WORKLOAD =
  'no violation was found in the control store, so this workload is too weak to classify the others';

export const MARKS = { refuted: '✗', 'not refuted': '✓', undecided: '?' } as const;

/** The columns of the table that follow a store and its configuration, by their headings. */
type ResultColumns = Readonly<Record<string, (row: CapRow) => string>>;

const IN_WORDS: ResultColumns = {
  class: (row) => row.class,
  'majority answers': (row) => sideWords(row, 0),
  'minority answers': (row) => sideWords(row, 1),
  'lost writes': (row) => lossesText(row) ?? 'not counted',
};

const IN_NUMBERS: ResultColumns = {
  class: (row) => row.class,
  PACELC: (row) => row.pacelc,
  'no fault': (row) => answeredText(row.noFault),
  majority: (row) => rangeText(row, 0),
  minority: (row) => rangeText(row, 1),
  'lost writes': (row) => lossesText(row) ?? '–',
};

/** The columns of the table in which every kind of protocol has a row. */
export const OVERVIEW_COLUMNS: Readonly<Record<string, (row: Classified) => string>> = {
  'property checked': (row) => row.safety,
  verdict: verdictWords,
  'served in a partition': servedWords,
  class: (row) => row.class,
};

/**
 * Formats the answer that `cap` prints as soon as it is known: one sentence and, for several subjects, their table.
 *
 * @param isAll true if nothing follows, so that even a single subject needs the table
 */
export function capOpening(answers: readonly Classified[], terminal: Terminal, isAll = false): string {
  const sentence = headlines(openingSentence(answers), terminal);
  if (answers.length === 1 && !isAll) return sentence.join('\n');
  return joinedBlocks([
    sentence,
    overviewLines(answers, answers, terminal),
    indented(overviewNotes(answers), terminal),
  ]);
}

/** Returns the paragraphs that explain a table with `OVERVIEW_COLUMNS`. */
export function overviewNotes(rows: readonly Classified[]): string[] {
  return [
    ...termSentences(rows),
    ...classSentences(rows),
    ...rows.flatMap((row) => notesOf(row, rows)),
    ...exceptionSentences(rows),
    DURATION_LIMIT,
  ];
}

/**
 * Formats the rest of the output of `cap`: a table of the stores, and one of the other protocols.
 *
 * @param isFull true for percentages and labels with their legend, and each row's partitions and counterexample
 * @param opening the subjects of `capOpening`. Whatever its table has explained is not repeated.
 */
export function capScreen(
  listing: CapListing,
  terminal: Terminal,
  isFull = false,
  opening: readonly Classified[] = [],
): string {
  const { rows, control } = listing;
  const shown = opening.length > 1 ? opening : [];
  const isNew = (row: CapRow): boolean => !isAmong(row, shown);
  const stores = rows.filter(({ kind }) => kind === 'store');
  const others = rows.filter((row) => row.kind !== 'store' && isNew(row));
  const explained = shown.length > 0 ? classSentences(shown) : [];
  const notes = [
    ...(shown.length === 0 && others.length > 0 ? termSentences(others) : []),
    ...(isFull ? [] : classSentences(rows).filter((sentence) => !explained.includes(sentence))),
    ...rows.filter(isNew).flatMap((row) => notesOf(row, rows)),
    ...exceptionSentences([...stores, ...others], rows),
    ...(isFull ? [] : faultFreeSentences(stores)),
    ...(shown.length === 0 ? [DURATION_LIMIT] : []),
  ];
  const blocks = [
    control ? [] : [`${terminal.paint('red', '✗')} ${WEAK_WORKLOAD}`],
    stores.length === 0 ? [] : storeLines(stores, isFull ? IN_NUMBERS : IN_WORDS, terminal),
    others.length === 0 ? [] : overviewLines(others, rows, terminal),
    indented(notes, terminal),
    isFull ? indented(summaryLegend(listing), terminal) : dimParagraph(shortLegend(listing), 2, terminal),
    ...(isFull ? rows.map((row) => details(row, terminal)) : []),
  ];
  return rows.length === 0 ? joinedBlocks(blocks.slice(0, 1)) : joinedBlocks(blocks);
}

export function isAmong({ store, configuration }: Classified, rows: readonly Classified[]): boolean {
  return rows.some((row) => row.store === store && row.configuration === configuration);
}

function headlines(text: string, terminal: Terminal): string[] {
  return hangingParagraph(text, terminal).map((line) => terminal.paint('bold', line));
}

function indented(paragraphs: readonly string[], terminal: Terminal): string[] {
  return paragraphs.flatMap((text) => paragraph(text, 2, terminal));
}

/** Returns the name of a row, with its configuration if the name alone is ambiguous. */
export function labelOf({ store, configuration }: Classified, all: readonly Classified[]): string {
  return all.filter((row) => row.store === store).length > 1 ? `${store} (${configuration})` : store;
}

function notesOf(row: Classified, all: readonly Classified[]): readonly string[] {
  const { notes = [] } = row;
  return all.length === 1 || notes.length === 0 ? notes : [`${labelOf(row, all)}: ${notes.join(' ')}`];
}

function overviewLines(rows: readonly Classified[], all: readonly Classified[], terminal: Terminal): string[] {
  const cells = rows.map((row) => [labelOf(row, all), ...Object.values(OVERVIEW_COLUMNS).map((cellOf) => cellOf(row))]);
  return table(['protocol', ...Object.keys(OVERVIEW_COLUMNS)], cells, terminal);
}

/** In a narrow terminal, each store's name and configuration get a line of their own, above its results. */
function storeLines(rows: readonly CapRow[], columns: ResultColumns, terminal: Terminal): string[] {
  const names = Object.keys(columns);
  const resultCells = (row: CapRow): string[] => Object.values(columns).map((cellOf) => cellOf(row));
  if (terminal.columns >= ONE_LINE_COLUMNS_MIN) {
    const cells = rows.map((row) => [row.store, row.configuration, ...resultCells(row)]);
    return table(['store', 'configuration', ...names], cells, terminal);
  }
  const { paint } = terminal;
  const isLeft = names.map(() => true);
  const [headings, ...results] = aligned([names, ...rows.map(resultCells)], isLeft, '  ').map((line) =>
    `    ${line}`.trimEnd(),
  );
  return [
    paint('dim', headings!),
    ...rows.flatMap(({ store, configuration }, i) => [`  ${paint('bold', store)}   ${configuration}`, results[i]!]),
  ];
}

function lossesText({ losses }: CapRow): string | undefined {
  return losses === null ? undefined : `${losses.lost} of ${losses.acknowledged}`;
}

function details(row: CapRow, terminal: Terminal): string[] {
  const { paint } = terminal;
  const lines = [
    `  ${paint('bold', row.store)}   ${row.configuration}`,
    ...(row.kind === 'store' ? storeDetails(row, terminal) : serviceDetails(row, terminal)),
  ];
  const found = row.cuts.find(({ evidence }) => evidence !== null);
  if (found !== undefined) {
    lines.push('', `  ${paint('dim', `${evidenceTitle(found)}:`)}`);
    lines.push(...found.evidence!.text.split('\n').map((line) => `  ${line}`));
  }
  return lines;
}

function partitionCells({ verdict, cut, sides }: CapRow['cuts'][number]): string[] {
  return [MARKS[verdict], cut, cut === EACH_ALONE ? '' : sides];
}

function serviceDetails({ cuts }: CapRow, terminal: Terminal): string[] {
  const rows = cuts.map((cut) => [
    ...partitionCells(cut),
    ...cut.bySide.map(servedText),
    cut.all.map(servedText).join('   '),
  ]);
  return [
    ...table(['', 'partition', 'connected', 'first side', 'second', 'all (1×, 2×, 4× bound)'], rows, terminal),
    ...paragraph(SERVICE_LEGEND, 2, terminal),
  ];
}

function storeDetails(row: CapRow, terminal: Terminal): string[] {
  const cuts = row.cuts.map((cut) => [
    ...partitionCells(cut),
    ...cut.bySide.map(answeredText),
    cut.uptimeBySide.map((uptime) => (uptime === null ? '–' : Math.round(100 * uptime))).join(', '),
    cut.all.map(answeredText).join('   '),
    cut.converged === null ? 'never' : durationText(cut.converged),
    cut.operations,
    cut.contended,
  ]);
  const { readSlope, writeSlope, refuted } = row.else;
  return [
    ...table(
      [
        '',
        'partition',
        'connected',
        'first side',
        'second',
        'uptime %',
        'all (1×, 2×, 4× bound)',
        'converged',
        'operations',
        'contended',
      ],
      cuts,
      terminal,
    ),
    ...paragraph(PARTITIONS_LEGEND, 2, terminal),
    ...prose(
      'lost writes',
      row.losses === null
        ? `not counted: ${row.lossesBy}`
        : `${row.losses.lost} of ${row.losses.acknowledged}, by ${row.lossesBy}`,
      terminal,
    ),
    ...prose(
      'no fault',
      (row.else.medians?.length ?? 2) < 2
        ? 'too few requests succeeded to measure the effect of delays'
        : `each ms of delay between nodes adds ${readSlope.toFixed(2)} ms to a read and ${writeSlope.toFixed(2)} ms to a write${refuted ? '; a violation needs no fault' : ''}`,
      terminal,
    ),
  ];
}

export function evidenceTitle({ cut, evidence }: CapRow['cuts'][number]): string {
  return `${cut === EACH_ALONE ? evidence!.sides : cut}, seed ${evidence!.seed}`;
}

/** Formats the percentages of reads and writes that were answered: `100/0`. A dash means that none was sent. */
export function answeredText({ reads, writes }: CapRow['noFault']): string {
  return [reads, writes].map((one) => (one.asked === 0 ? '–' : percentAnswered(one))).join('/');
}

/** Formats the percentage of service of a protocol that is no store. */
function servedText({ writes }: CapRow['noFault']): string {
  return writes.asked === 0 ? '–' : `${percentAnswered(writes)} %`;
}
