import { TextQuery, stemmedWords } from '../../scenarios/text-search.js';

/** A bonus for each kind of result, so that an introduction to a subject is listed before its details. */
const KIND_BONUS = {
  protocol: 30,
  guide: 27,
  question: 25,
  lesson: 24,
  exercise: 15,
  section: 12,
  scenario: 9,
  API: 0,
} as const;

/** One possible search result. */
export interface SearchEntry {
  readonly kind: keyof typeof KIND_BONUS;
  readonly title: string;
  /** The line that is shown below the title. */
  readonly summary: string;
  /** Further text that is searched but not shown. */
  readonly text: string;
  readonly href: string;
  /** The name of the scenario, if the entry is one. */
  readonly scenario?: string;
}

interface IndexedEntry {
  readonly entry: SearchEntry;
  readonly title: readonly string[];
  /** All stemmed words of the entry, each with a space before and after it. */
  readonly words: string;
}

/** Ranks entries for a query. A match in the title beats a match in the text, and whole words beat prefixes. */
export class SearchIndex {
  private readonly entries: readonly IndexedEntry[];

  constructor(entries: readonly SearchEntry[]) {
    this.entries = entries.map((entry) => ({
      entry,
      title: stemmedWords(entry.title),
      words: ` ${stemmedWords(`${entry.title} ${entry.summary} ${entry.text}`).join(' ')} `,
    }));
  }

  /** Returns the entries that contain every word of the query or of one of its synonyms, best first. */
  find(query: string): readonly SearchEntry[] {
    const { wordings } = new TextQuery(query);
    return this.entries
      .map((indexed) => ({
        entry: indexed.entry,
        score: Math.max(0, ...wordings.map((words, at) => scoreOf(indexed, words) * (at === 0 ? 1 : SYNONYM_WEIGHT))),
      }))
      .filter(({ score }) => score > 0)
      .sort((a, b) => b.score - a.score)
      .map(({ entry }) => entry);
  }
}

const SYNONYM_WEIGHT = 0.9;

function scoreOf({ entry, title, words }: IndexedEntry, query: readonly string[]): number {
  if (!query.every((word) => words.includes(` ${word}`))) return 0;
  const bonus = KIND_BONUS[entry.kind];
  const titleBonus = bonus + (14 * query.length) / Math.max(1, title.length);
  const mentions = words.split(` ${query.join(' ')} `).length - 1;
  // The number of mentions breaks a tie between titles that match equally well.
  if (query.every((word) => title.includes(word))) return 100 + titleBonus + Math.min(mentions, 99) / 100;
  if (query.every((word) => title.some((one) => one.startsWith(word)))) return 15 + titleBonus / 3;
  const isWhole = query.every((word) => words.includes(` ${word} `));
  return 1 + bonus / 6 + (isWhole ? 20 + 2 * Math.min(mentions, 10) : 0);
}
