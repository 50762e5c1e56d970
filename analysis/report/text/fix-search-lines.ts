import { EARLIER_RULES_ADVICE, NO_EVIDENCE_OF_FIX } from './earlier-rules-text.js';
import { legible } from '../../../checkers/report/legible.js';
import { originText } from '../../diagnosis/repro/origin.js';
import type { FixSearchReport } from '../json/fix-search-report.js';
import { fileLines } from '../reproduce.js';
import { shellWord } from '../shell-words.js';
import { assumesLines } from './coverage-lines.js';
import { grouped, label, many, paragraph, prose } from './layout.js';
import { legibleReport } from './legible-report.js';
import type { Terminal } from './terminal.js';
import { paintedSign } from './painted-sign.js';
import type { RunVerdict } from '../../../harness/check/scenario-run.js';
import { ONE_RUN, outcomeFields, outcomeOf } from '../../../harness/verdict/outcome.js';
import { evidenceOfFix } from '../../search/fixes/fix-evidence.js';

type Counts = Omit<FixSearchReport, 'failures'> & { readonly failures: readonly { readonly property: string }[] };

/** A failure counts as rare if its campaign took more seeds than this. */
const COMMON_SEEDS_MAX = 100;
const RARE_FAILURE = 'the failure was rare, so an edit that only makes it rarer can pass too';

/** The conclusion of a replay. */
export type ReplayVerdict = readonly [verdict: RunVerdict, sentence: string];

export function verdictLines([verdict, sentence]: ReplayVerdict, terminal: Terminal): string[] {
  const [first = '', ...rest] = paragraph(sentence, 4, terminal);
  return [`${paintedSign(verdict, terminal)} ${first.trimStart()}`, ...rest];
}

export function triedText({ variations, seeds }: Pick<FixSearchReport, 'variations' | 'seeds'>): string {
  if (variations === 0) return many(seeds, 'seed');
  const repros = many(variations, 'mutated repro');
  return seeds === 0 ? repros : `${repros} and ${many(seeds, 'seed')}`;
}

function notFoundText(search: Pick<Counts, 'variations' | 'seeds'>, property: string): string {
  return `no violation of ${property} in the saved run or in ${triedText(search)}`;
}

function isRare({ runs = 0 }: Counts['origin']): boolean {
  return runs > COMMON_SEEDS_MAX;
}

/** Describes a search that has not found the repro's failure so far, and continues. */
export function provisionalLine(
  search: Pick<Counts, 'variations' | 'seeds' | 'failures' | 'origin'>,
  property: string,
  seedsExpected: number,
): string {
  const others = search.failures.map((failure) => failure.property).join(', ');
  const doubts = [
    ...(others === '' ? [] : [`other runs violate ${others}`]),
    ...(isRare(search.origin) ? [`the failure took ${many(search.origin.runs!, 'seed')} to find`] : []),
  ];
  const caveat = doubts.length === 0 ? '' : `, but ${doubts.join(', and ')}`;
  const next = `continuing to about ${many(seedsExpected, 'seed')} (Ctrl-C gives the result so far)`;
  return legible(`provisional: ${notFoundText(search, property)}${caveat}; ${next}`);
}

/** @param property the property of the repro */
export function searchSentence(search: Counts, property: string): string {
  const { result, seedsPassed, seedsNeeded, failures } = search;
  if (search.onlyOtherRequests)
    return `the requests of the saved run now pass, but other requests violate ${property}: there is a second bug`;
  if (result === 'found' && search.outsideState !== undefined)
    return `the saved run passes, but ${failures[0]?.property} is violated if each node and restart has its own modules`;
  if (result === 'found')
    return `the saved run passes, but another run violates ${failures[0]?.property ?? property}: the bug remains, or there is a second one`;
  const notFound = notFoundText(search, property);
  if (failures.length > 0) {
    const others = failures.map((failure) => failure.property).join(', ');
    return `other runs violate ${others}, although there is ${notFound}`;
  }
  if (result === 'unchecked')
    return 'undecided: the saved run passes, but the runs of the search could not have shown the failure';
  if (result === 'earlier-rules') return `undecided: there is ${notFound}, but ${NO_EVIDENCE_OF_FIX}`;
  if (search.interrupted) return `undecided: so far, there is ${notFound}`;
  if (result === 'too-short') {
    const passed = `${many(seedsPassed, 'seed')} passed, and ${grouped(seedsNeeded)} are needed`;
    return `undecided: there is ${notFound}, but that is too little to confirm a fix: ${passed}`;
  }
  const { whyUndecided } = outcomeFields(outcomeOf(evidenceOfFix(search), ONE_RUN));
  return whyUndecided === undefined
    ? `the failure is gone: ${notFound}`
    : `undecided: there is ${notFound}, but ${whyUndecided}`;
}

/**
 * Formats the result of the search that follows a repro's passing run.
 *
 * @param command the command that replays the repro
 * @param isFull true to say how the failure was first found, even if that does not explain why more seeds are needed
 */
export function fixSearchLines(
  given: FixSearchReport,
  property: string,
  command: string,
  terminal: Terminal,
  isFull: boolean,
): string[] {
  const search = legibleReport(given);
  const { result, failures, notChecked, longerRuns } = search;
  const mayBeRarer = result === 'gone' && isRare(search.origin);
  const advisesMore = (result === 'too-short' || mayBeRarer) && failures.length === 0 && !search.interrupted;
  return [
    ...verdictLines(
      [outcomeOf(evidenceOfFix(search), ONE_RUN).verdict, searchSentence(search, legible(property))],
      terminal,
    ),
    ...failures.flatMap((failure) => failureLines(failure, terminal)),
    ...(search.outsideState ? prose('modules', search.outsideState.message, terminal) : []),
    ...notChecked.flatMap(({ check, reason }, i) =>
      prose(i === 0 ? 'not checked' : '', `${check}: ${reason}`, terminal),
    ),
    ...(search.undecided && result !== 'found' ? prose('undecided', undecidedText(search.undecided), terminal) : []),
    ...(result === 'found' ? prose('tried', triedText(search), terminal) : []),
    ...(search.interrupted ? [label('interrupted', 'the search is incomplete', terminal)] : []),
    ...(isFull || advisesMore ? prose('first found', effortText(search, isFull), terminal) : []),
    ...assumesLines(search, terminal),
    ...(result === 'earlier-rules' ? prose('to decide', EARLIER_RULES_ADVICE, terminal) : []),
    ...(mayBeRarer ? prose('note', RARE_FAILURE, terminal) : []),
    ...(advisesMore ? [label('search more', `${command} --runs ${longerRuns}`, terminal)] : []),
  ];
}

export function undecidedText({ count, seed, reason }: NonNullable<Counts['undecided']>): string {
  return `${many(count, 'seed')} (first: ${seed}): ${reason}`;
}

function effortText({ origin: { seed, runs, strategy } }: Counts, isFull: boolean): string {
  if (runs === undefined) return `with seed ${seed}; the repro does not record after how many seeds`;
  const method = isFull && strategy !== undefined ? `, by the fuzzer's strategy "${strategy}"` : '';
  return `after ${many(runs, 'seed')}${method}`;
}

function failureLines(failure: FixSearchReport['failures'][number], terminal: Terminal): string[] {
  const { origin, property, message, repro, unwritten } = failure;
  const named = message.includes(property) ? message : `${property}: ${message}`;
  const description = prose(
    'fails',
    `${origin.variation === undefined ? 'fuzzing with ' : ''}${originText(origin)}: ${named}`,
    terminal,
  );
  if (unwritten !== undefined) return [...description, ...prose('not written', `${repro}: ${unwritten}`, terminal)];
  return [
    ...description,
    label('reproduce', fileLines(repro).reproduce, terminal),
    label('shrink', `npx splitbrain shrink ${shellWord(repro)}`, terminal),
  ];
}
