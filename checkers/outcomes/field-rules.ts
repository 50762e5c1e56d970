import { getOrInsert, groupBy } from '../maps.js';
import { compareText } from '../values.js';
import { flatRows, type Cell, type ObservedOutcome } from './outcome.js';

/** A cell with a placeholder for each generated value. */
export interface Pattern {
  readonly text: string;
  readonly ids: readonly string[];
}

/** Dates, times of day, Unix times from 2027 to 2036, and JSON Web Tokens, which are equal if issued in one second. */
const TIME =
  /\d{4}-\d\d-\d\d[T ]\d\d:\d\d[\d:.]*(Z|[+-][\d:]+)?|\b\d\d:\d\d:\d\d(\.\d+)?|(?<![\w-])(1[89]|20)\d{8}(\d{3}){0,3}([.-]\d+)?(?![\w-])|\beyJ[\w-]+\.[\w-]+\.[\w-]*/g;
/** A shorter value, or a fraction, is a quantity rather than an id. */
const ID = /[\w+=/.$%~-]{6,}/g;
const FRACTION = /^-?\d+\.\d+$/;

/**
 * Knows which fields hold generated values. It learns that from runs that differ only in their randomness and timing,
 * because the shape of a value does not tell: a hash of a random id looks like a hash of a password.
 */
export class FieldRules {
  /** The fields that differ between such runs even after renaming, and are therefore not compared. */
  readonly unstable = new Set<string>();
  /** For each field with generated values, the words that were not generated. */
  private readonly constants = new Map<string, Set<string>>();
  private readonly ignored: RegExp;

  /**
   * @param groups each group has the outcomes of one serial order
   * @param ignore names of tables and fields, in which `*` matches any text
   */
  constructor(groups: readonly (readonly ObservedOutcome[])[], ignore: readonly string[] = []) {
    const patterns = ignore.map((name) => name.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*'));
    this.ignored = new RegExp(`^(${patterns.join('|')})(\\.|$)`);
    const samples = groups.filter((group) => group.length > 1).flatMap(cellsByField);
    for (const [field, runs] of groupsOf(samples)) {
      if (this.ignored.test(field) || runs.every((one) => agree(one, ({ text }) => text))) continue;
      this.constants.set(field, new Set(runs.flatMap(commonWords)));
      if (!runs.every((one) => agree(one, (cell) => (cell.sequence ? '' : this.patternOf(cell).text))))
        this.unstable.add(field);
    }
  }

  isCompared({ field }: Cell): boolean {
    return !this.unstable.has(field) && !this.ignored.test(field);
  }

  patternOf({ field, text }: Cell): Pattern {
    const constants = this.constants.get(field);
    const ids: string[] = [];
    if (constants === undefined) return { text, ids };
    const masked = (word: string): string =>
      constants.has(word) || FRACTION.test(word) ? word : (ids.push(word), '‹id›');
    return { text: text.replace(TIME, '‹time›').replace(ID, masked), ids };
  }
}

/** The cells of one field in each run of a group. */
type Sample = readonly (readonly Cell[])[];

function cellsByField(group: readonly ObservedOutcome[]): [string, Sample][] {
  const runs = group.map((outcome) =>
    groupBy(
      flatRows(outcome).flatMap(({ cells }) => cells),
      ({ field }) => field,
    ),
  );
  const fields = new Set(runs.flatMap((run) => [...run.keys()]));
  return Array.from(fields, (field) => [field, runs.map((run) => run.get(field) ?? [])]);
}

function groupsOf(samples: readonly [string, Sample][]): Map<string, Sample[]> {
  const groups = new Map<string, Sample[]>();
  for (const [field, sample] of samples) getOrInsert(groups, field, () => []).push(sample);
  return groups;
}

function agree(sample: Sample, textOf: (cell: Cell) => string): boolean {
  return new Set(sample.map((cells) => JSON.stringify(cells.map(textOf).sort(compareText)))).size === 1;
}

function commonWords(sample: Sample): string[] {
  const [first, ...others] = sample.map((cells) => new Set(cells.flatMap(({ text }) => text.match(ID) ?? [])));
  return [...first!].filter((word) => others.every((words) => words.has(word)));
}
