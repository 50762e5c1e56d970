import { existsSync, readFileSync } from 'node:fs';
import { legible } from '../../../checkers/report/legible.js';
import { jsonOr } from '../../../checkers/values.js';
import { UsageError } from '../../../engine/index.js';
import { readText, shown } from '../../input/files/files.js';
import { UPDATE, writeOutput } from '../../output/write-output.js';
import { readRepro, type Repro } from '../../../analysis/diagnosis/repro/repro.js';
import { readable } from '../../../analysis/diagnosis/repro/repro-text.js';
import { isEarlier } from '../../../harness/stored/runtime-version.js';
import { originOf } from '../../../analysis/diagnosis/repro/origin.js';

const HEAD = `# Seeds that have failed. The test file next to this one runs them first.
# Delete a line when it is no longer useful. In a merge conflict, keep both sides.
`;
/** Starts a line with a repro in JSON.  */
const PLAN = '#plan ';
const SEED_MAX = 200;
/** Matches a git conflict marker. Markers are skipped, so the seeds from both sides of a conflict are run. */
const MERGE_MARK = /^(<{7}|\|{7}|={7}|>{7})( |$)/;

/**
 * A file that lists previously failing seeds, one per line, with the violated property in a comment. Seeds are not tied
 * to a scenario, so scenarios can be renamed freely, and every test in a test file runs all the seeds. The plan with
 * which a seed has failed follows it, and names its scenario.
 */
export class SeedsFile {
  constructor(private readonly path: string) {}

  /** @throws UsageError if the file cannot be read, or a line is not a valid seed */
  seeds(): string[] {
    return [...new Set(this.lines().flatMap((line, i) => this.seedIn(line, i + 1) ?? []))];
  }

  /** Returns the seeds that may no longer test their failures, because they have no plan of today's rules. */
  unreliableSeeds(): string[] {
    const planned = new Set(this.plans().flatMap((plan) => (isEarlier(plan) ? [] : originOf(plan).seed)));
    return this.seeds().filter((seed) => !planned.has(seed));
  }

  /** @throws UsageError if the file cannot be read, or a plan is not a valid repro */
  plans(): Repro[] {
    // The padding gives an error its position in this file.
    const read = (line: string, i: number): Repro =>
      readRepro('\n'.repeat(i) + line.slice(PLAN.length).padStart(line.length), shown(this.path));
    return this.lines().flatMap((line, i) => (line.startsWith(PLAN) ? [read(line, i)] : []));
  }

  /**
   * Adds a seed. All other lines are preserved, including comments and any seeds added by another process.
   *
   * @returns true if the seed or the plan was new
   * @throws UsageError if the file cannot be written
   */
  add(seed: string, why: string, plan: Repro): boolean {
    const isNewPlan = !this.plans().some((saved) => saved.digest === plan.digest && !isEarlier(saved));
    const added = [
      ...(this.seeds().includes(seed) ? [] : [`${written(seed)}  # ${legible(why)}`]),
      ...(isNewPlan ? [PLAN + JSON.stringify(readable(plan))] : []),
    ];
    if (added.length === 0) return false;
    const before = existsSync(this.path) ? readFileSync(this.path, 'utf8') : HEAD;
    const lines = before.trimEnd().split('\n');
    // Insert in sorted order. If seeds were appended, two git branches that each add a seed would always conflict.
    const at = lines.findIndex((line, i) => isBefore(seed, this.seedIn(line.trimEnd(), i + 1)));
    writeOutput(this.path, [`${lines.toSpliced(at < 0 ? lines.length : at, 0, ...added).join('\n')}\n`], UPDATE);
    return true;
  }

  private lines(): string[] {
    return existsSync(this.path) ? readText(this.path).split(/\r?\n/) : [];
  }

  private seedIn(line: string, number: number): string | null {
    const text = line.trim();
    if (text === '' || text.startsWith('#') || MERGE_MARK.test(text)) return null;
    const quoted = /^"(?:[^"\\]|\\.)*"/.exec(text)?.[0];
    const seed = quoted === undefined ? text.replace(/\s+#.*/, '') : (jsonOr(quoted, null) as string | null);
    if (seed !== null && seed !== '' && seed.length <= SEED_MAX) return seed;
    throw new UsageError(
      'seeds-file',
      `${shown(this.path)}:${number}: expected a seed, got ${legible(text.slice(0, 80))}`,
    );
  }
}

/** Quotes a seed only if it would otherwise be misread. */
function written(seed: string): string {
  return /^[^\s"#<|=>][^\s#]*$/.test(seed) && legible(seed) === seed ? seed : JSON.stringify(seed);
}

function isBefore(seed: string, other: string | null): boolean {
  if (other === null) return false;
  const [a, b] = [Number(seed), Number(other)];
  return Number.isNaN(a) || Number.isNaN(b) ? seed < other : a < b;
}
