import { getOrInsert } from '../../../../base/maps.js';
import { compareText } from '../../../../checkers/values.js';
import { flatRows, type Cell, type ObservedOutcome } from './outcome.js';
import { SequenceFields, type Pattern } from './sequence-fields.js';
import { RUN_START, RunTimes, TimeGroups } from './times.js';

/** A word such as `x8Kq2z` or a UUID. A shorter value, or a fraction, is a quantity rather than an id. */
const ID = /[\w+=/.$%~-]{6,}/g;
const FRACTION = /^-?\d+\.\d+$/;
/** The part of an id that precedes its random part and ends in a number, such as `INV-2030-7-` in `INV-2030-7-x8Kq2z`. */
const numberedPrefix = (numbers: number): RegExp => new RegExp(`^([A-Za-z_/.-]*\\d{1,6}[-_/.]){${numbers}}`);
const NUMBERED_PREFIXES = [3, 2, 1].map(numberedPrefix);

/**
 * Knows which fields hold generated values. It learns that from runs that differ only in their randomness and timing,
 * because the shape of a value does not tell: a hash of a random id looks like a hash of a password.
 *
 * If one run stores `order x8Kq2z shipped` and the other `order Lm91Zx shipped`, the field is compared as
 * `order ‹id› shipped`. If one stores 3 and the other 5, no placeholder makes them equal, and the field is left out.
 */
export class FieldRules {
  /** The fields that differ between such runs even after renaming, and are therefore not compared. */
  readonly unstable = new Set<string>();
  /** For each field with generated values, the words that were not generated. */
  private readonly constants = new Map<string, Set<string>>();
  /** For each field whose ids begin with the same numbers in every run, the pattern of that beginning. */
  private readonly prefixes = new Map<string, RegExp>();
  /** For each field whose times are about the same in every run. */
  private readonly times = new Map<string, TimeGroups>();
  /** The cells that serial runs have had in each field. */
  private readonly known: ReadonlyMap<string, readonly Cell[]>;
  /** The objects whose keys have differed between serial runs, such as a map from random names to scores. */
  private readonly maps = new Set<string>();
  private readonly ignored: RegExp;
  private readonly runTimes: RunTimes;
  private readonly sequences = new SequenceFields();

  /**
   * @param groups each group has the outcomes of one serial order
   * @param ignore names of tables and fields, in which `*` matches any text
   * @param isPunctual false if a fault may have delayed work by any time
   * @param start the wall clock at the start of the runs
   */
  constructor(
    groups: readonly (readonly ObservedOutcome[])[],
    ignore: readonly string[] = [],
    isPunctual = true,
    start = RUN_START,
  ) {
    this.runTimes = new RunTimes(start);
    this.ignored = patternOfNames(ignore);
    this.known = Map.groupBy(
      flatRows(groups.flat(2)).flatMap(({ cells }) => cells),
      ({ field }) => field,
    );
    const samples = groups.filter((group) => group.length > 1).flatMap(cellsByField);
    for (const [field, some] of groupsOf(samples))
      if (!this.ignored.test(field) && !some.every((sample) => isConstant(sample, this.runTimes)))
        this.learnGenerated(field, some, isPunctual);
  }

  get hasGenerated(): boolean {
    return this.constants.size > 0 || !this.sequences.isEmpty;
  }

  /** Takes two outcomes of one serial order. In the second, the SQL sequences have skipped some numbers. */
  traceSequences(usual: ObservedOutcome, skipped: ObservedOutcome): void {
    for (const [field, sample] of cellsByField([usual, skipped])) {
      const [before, after] = sample.map((cells) =>
        cells.filter((cell) => this.isCompared(cell)).map((cell) => this.withoutIdsAndTimes(cell).text),
      );
      if (before!.length === after!.length) this.sequences.learn(field, before!, after!);
    }
  }

  /** Finds the most exact placeholders with which the runs agree on a field. */
  private learnGenerated(field: string, samples: readonly Sample[], isPunctual: boolean): void {
    const cells = this.known.get(field)!;
    const isStable = (): boolean =>
      samples.every((sample) => agree(sample, (cell) => (cell.sequence ? '' : this.patternOf(cell).text)));
    this.constants.set(field, new Set(samples.flatMap(commonWords)));
    const timesIn = ({ text }: Cell): string[] => text.match(this.runTimes.pattern) ?? [];
    if (isPunctual) this.times.set(field, new TimeGroups(cells.flatMap(timesIn), this.runTimes));
    // A deadline with random jitter falls into different groups, so all times in such a field count as equal.
    const isStableWithAnyTimes = (): boolean => this.times.delete(field) && isStable();
    if (isStable() || isStableWithAnyTimes()) return this.learnPrefix(field, samples);
    this.unstable.add(field);
    const isNested = cells[0]!.path.includes('.');
    const isSometimesAbsent = samples.flat().some(({ length }) => length === 0);
    if (isNested && isSometimesAbsent) this.maps.add(parentOf(field));
  }

  /** Finds the longest numbered prefix that all ids of a field have, and on which the runs agree. */
  private learnPrefix(field: string, samples: readonly Sample[]): void {
    const idsOf = (cell: Cell): readonly string[] => this.patternOf(cell).ids;
    const ids = samples.flat(2).flatMap(idsOf);
    const isCommon = (prefix: RegExp): boolean => {
      const prefixesOf = (cell: Cell): string[] => idsOf(cell).map((id) => prefix.exec(id)![0]);
      const isAgreed = (sample: Sample): boolean => agree(sample, (cell) => prefixesOf(cell).join());
      return ids.every((id) => prefix.test(id)) && samples.every(isAgreed);
    };
    const prefix = ids.length > 0 ? NUMBERED_PREFIXES.find(isCommon) : undefined;
    if (prefix !== undefined) this.prefixes.set(field, prefix);
  }

  isCompared({ field }: Cell): boolean {
    const isRandomKey = this.maps.size > 0 && !this.known.has(field) && this.maps.has(parentOf(field));
    return !isRandomKey && !this.unstable.has(field) && !this.ignored.test(field);
  }

  /** Returns a cell's text with a placeholder for each generated value, and the ids that those replace. */
  patternOf(cell: Cell): Pattern {
    return this.sequences.mask(cell.field, this.withoutIdsAndTimes(cell));
  }

  private withoutIdsAndTimes({ field, text }: Cell): Pattern {
    const constants = this.constants.get(field);
    const ids: string[] = [];
    if (constants === undefined) return { text, ids };
    const maskTime = (time: string): string => this.times.get(field)?.placeholderOf(time) ?? '‹time›';
    const maskId = (word: string): string => {
      if (constants.has(word) || FRACTION.test(word)) return word;
      ids.push(word);
      const prefix = this.prefixes.get(field)?.exec(word)?.[0] ?? '';
      return `${prefix}‹id›`;
    };
    return { text: text.replace(this.runTimes.pattern, maskTime).replace(ID, maskId), ids };
  }
}

/** `*.views` matches the field `links.views`, and `sessions` matches all fields of that table. */
function patternOfNames(names: readonly string[]): RegExp {
  const escaped = names.map((name) => name.replace(/[^\w*]/g, '\\$&').replaceAll('*', '.*'));
  return new RegExp(`^(${escaped.join('|')})(\\.|$)`);
}

function parentOf(field: string): string {
  return field.slice(0, field.lastIndexOf('.'));
}

/** The cells of one field in each run of a group. */
type Sample = readonly (readonly Cell[])[];

function cellsByField(group: readonly ObservedOutcome[]): [string, Sample][] {
  const runs = group.map((outcome) =>
    Map.groupBy(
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

function isConstant(sample: Sample, runTimes: RunTimes): boolean {
  return agree(sample, ({ text }) => text) && !sample[0]!.some(({ text }) => runTimes.hasRunTime(text));
}

/** True if all runs of a sample have the same texts, in any order. */
function agree(sample: Sample, textOf: (cell: Cell) => string): boolean {
  return new Set(sample.map((cells) => JSON.stringify(cells.map(textOf).sort(compareText)))).size === 1;
}

/** Returns the words that look like ids, but that all runs have. */
function commonWords(sample: Sample): string[] {
  const [first, ...others] = sample.map((cells) => new Set(cells.flatMap(({ text }) => text.match(ID) ?? [])));
  return [...first!].filter((word) => others.every((words) => words.has(word)));
}
