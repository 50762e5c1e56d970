import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { UsageError } from '../../engine/errors.js';
import { parseWith } from '../../scenarios/schema/problems.js';
import { readText } from '../files/files.js';
import type { Fate } from './hunt.js';
import type { Mutant } from '../../search/mutate/mutant.js';

/** Why a mutant survives rightly: it does the same, or only takes longer. Code is quoted, as its line moves. */
const explanationsSchema = z.array(
  z.strictObject({
    file: z.string(),
    /** The piece of code that is altered, as `mutate` shows it. */
    code: z.string(),
    /** What takes its place; without it, all alterations of this piece are meant. */
    becomes: z.string().optional(),
    why: z.string(),
  }),
);

type Explanation = z.infer<typeof explanationsSchema>[number];

/** The file beside the code that explains survivors. */
const NAME = 'mutants.yaml';

export class Explanations {
  private constructor(private readonly all: readonly Explanation[]) {}

  /** Reads the `mutants.yaml` of each folder that has altered code. @throws UsageError for one that makes no sense */
  static of(mutants: readonly Mutant[]): Explanations {
    const folders = new Set(mutants.map(({ file }) => dirname(file)));
    return new Explanations([...folders].flatMap(read));
  }

  whyOf(mutant: Mutant): string | null {
    return this.all.find((one) => fits(one, mutant))?.why ?? null;
  }

  /** Those that no survivor needs. @param isWhole were all mutants tried? */
  stale(fates: readonly Fate[], isWhole: boolean): (Omit<Explanation, 'why'> & { problem: string })[] {
    return this.all.flatMap((one) => {
      const fitting = fates.filter(({ mutant }) => fits(one, mutant));
      const { why: _, ...place } = one;
      if (fitting.length === 0) return isWhole ? [{ ...place, problem: 'there is no such mutant' }] : [];
      const killed = fitting.every(({ fate }) => fate === 'killed');
      const by = fitting[0]!.by;
      return killed ? [{ ...place, problem: `${by!.scenario} kills it with seed ${by!.seed}` }] : [];
    });
  }
}

function fits({ file, code, becomes }: Explanation, mutant: Mutant): boolean {
  return file === mutant.file && code === mutant.from && (becomes === undefined || becomes === mutant.to);
}

function read(folder: string): Explanation[] {
  const path = join(folder, NAME);
  if (!existsSync(path)) return [];
  let content: unknown;
  try {
    content = parse(readText(path)) ?? [];
  } catch (error) {
    throw new UsageError('mutants-file', `${path}: ${(error as Error).message}`);
  }
  const parsed = parseWith(explanationsSchema, content);
  if ('problems' in parsed) {
    const [{ path: place, message }] = parsed.problems as [(typeof parsed.problems)[0]];
    throw new UsageError('mutants-file', `${path}: ${place.join('.')}: ${message}`);
  }
  return parsed.data.map((one) => ({ ...one, file: join(folder, basename(one.file)) }));
}
