import { nameList } from '../../../harness/wording/name-list.js';
import type { CapRow } from '../json/cap-report.js';
import { CLASSES, WITHOUT_FAULTS } from './cap-legend.js';
import { exceptionsOf, hasMajority, isHeldBackByMinority, servedSides, type Classified } from './cap-sides.js';

/** The first sentence of a report on several protocols. */
const THE_CHOICE =
  'In a partition (P), a protocol can keep consistency (C: its property holds) or availability (A: all nodes are served).';

const ONE_WAY_CAUSE =
  'There, the minority can send but not receive, so a leader that can no longer get replies can keep the others from replacing it.';

/** Returns the plain sentence with which a report begins. */
export function openingSentence(rows: readonly Classified[]): string {
  return rows.length === 1 ? plainSentence(rows[0]!) : THE_CHOICE;
}

function plainSentence(row: Classified): string {
  const { store, class: name } = row;
  const [holds, isViolated] = outcomesOf(row);
  switch (name) {
    case 'CP':
      return `In a partition, ${lossOfService(row)}, so ${holds}: ${store} is CP.`;
    case 'AP':
      return `In a partition, both sides ${hasRequests(row) ? 'keep answering' : 'are served'}, so ${isViolated}: ${store} is AP.`;
    case 'neither':
      // The violation may need no partition, so the sentence ties only the loss of service to one.
      return `${store} is neither CP nor AP: ${isViolated}, and in a partition, ${lossOfService(row)}.`;
    case 'read-only':
      return `In a partition, both sides answer reads, but some writes get no answer: ${store} is read-only.`;
    case 'inadequate':
    case 'depends on the bound':
    case 'undecided':
      return `${store}: ${name} (${CLASSES[name]})`;
  }
}

function hasRequests({ kind }: Classified): boolean {
  return kind !== 'no data';
}

function outcomesOf({ kind, safety }: Classified): readonly [holds: string, isViolated: string] {
  if (kind === 'store') return ['no read is stale', 'some reads are stale'];
  if (kind === 'one-shot') return ['no two replies contradict each other', 'some replies contradict each other'];
  return [`"${safety}" holds`, `"${safety}" is violated`];
}

function lossOfService(row: Classified): string {
  const smaller = hasMajority(row) ? 'the minority' : 'one side';
  const sides = servedSides(row);
  if (sides === 'neither') return row.kind === 'store' ? 'both sides stop answering' : 'neither side is served';
  if (sides === 'first') return `${smaller} ${hasRequests(row) ? 'stops answering' : 'is not served'}`;
  return hasRequests(row) ? 'some requests get no answer' : 'some nodes are not served';
}

/** Says whether the safety property held in all runs. */
export function verdictWords({ cuts, class: name }: Classified): string {
  if (name === 'AP' || name === 'neither' || cuts.some(({ verdict }) => verdict === 'refuted')) return 'violated';
  return name === 'undecided' ? 'undecided' : 'held';
}

/** Explains the terms that a table of these rows uses, with one string per paragraph. */
export function termSentences(rows: readonly Classified[]): string[] {
  const namesOf = (some: readonly Classified[]): string =>
    nameList([...new Set(some.map(({ store }) => store))], 'and');
  const about = (isMeant: (row: Classified) => boolean, sentence: (names: string) => string): string[] =>
    rows.some(isMeant) ? [sentence(namesOf(rows.filter(isMeant)))] : [];
  const services = Array.from(
    Map.groupBy(rows, ({ service }) => service),
    ([service, some]) => `${service} (${namesOf(some)})`,
  );
  const isLinearized = ({ kind }: Classified): boolean => kind === 'store' || kind === 'one-shot';
  const safety = [
    ...about(
      isLinearized,
      () => 'Linearizable means that all replies could have come from one machine, so none is stale.',
    ),
    ...about(
      ({ kind }) => kind === 'no data',
      (names) => `There is no data to linearize in ${names}, so an invariant was checked instead.`,
    ),
    ...about(
      ({ kind }) => kind === 'no model',
      (names) => `There is no "check" with a model in ${names}, so invariants were checked instead.`,
    ),
  ];
  return [
    safety.join(' '),
    `A node is served if it ${services.length > 1 ? `${services.slice(0, -1).join(', ')}, or ${services.at(-1)}` : rows[0]!.service}.`,
    ...about(
      (row) => row.kind !== 'store' && row.class === 'CP' && servedSides(row) === 'neither',
      (names) => `People call ${names} "CA": consistent, and available only as long as there is no partition.`,
    ),
  ];
}

/** Defines the classes of these rows that `THE_CHOICE` does not. */
export function classSentences(rows: readonly Classified[]): string[] {
  const names = new Set(rows.map((row) => row.class).filter((name) => name !== 'CP' && name !== 'AP'));
  return [...names].map((name) => `The class "${name}" means: ${CLASSES[name]}.`);
}

/** Returns the footnotes of the rows whose service differs between the partitions. */
export function exceptionSentences(rows: readonly Classified[], all: readonly Classified[] = rows): string[] {
  const withExceptions = rows.filter((row) => exceptionsOf(row).length > 0);
  const groups = [...Map.groupBy(withExceptions, (row) => exceptionsOf(row).join('; '))];
  const firstHeldBack = groups.findIndex(([, some]) => some.some(isHeldBackByMinority));
  return groups.map(
    ([clauses, some], i) => `* ${storesText(some, all)}: ${clauses}.${i === firstHeldBack ? ` ${ONE_WAY_CAUSE}` : ''}`,
  );
}

/** Returns one sentence for each way in which the stores behave without faults. */
export function faultFreeSentences(rows: readonly CapRow[]): string[] {
  return Array.from(
    Map.groupBy(rows, (row) => row.else.class),
    ([name, some]) => `${storesText(some, rows)}: ${WITHOUT_FAULTS[name]}.`,
  );
}

/** Names some of the rows. A store is qualified unless all of its configurations are among them. */
function storesText(some: readonly Classified[], all: readonly Classified[]): string {
  const configurations = (rows: readonly Classified[]): string => rows.map((row) => row.configuration).join('; ');
  const names = Array.from(
    Map.groupBy(some, ({ store }) => store),
    ([store, own]) => {
      const others = all.filter((row) => row.store === store && !own.includes(row));
      if (others.length === 0) return store;
      return others.length < own.length
        ? `${store} (except ${configurations(others)})`
        : `${store} (${configurations(own)})`;
    },
  );
  return nameList(names, 'and');
}
