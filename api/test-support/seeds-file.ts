import { existsSync, readFileSync } from 'node:fs';
import { legible } from '../../checkers/report/legible.js';
import { readText, shown, writeWhole } from '../../node/files/files.js';
import { UsageError } from '../../engine/index.js';

const HEAD = `# Seeds that have failed. The tests of the file beside this one run them first.
# A line may go once it is of no use. After a merge, keep the lines of both sides.
`;
const SEED_MAX = 200;
/** What git writes into a file that two people have changed: both sides count. */
const MERGE_MARK = /^(<{7}|\|{7}|={7}|>{7})( |$)/;

/**
 * Seeds that have failed, one a line, with what broke as a comment. They belong to no scenario in particular: a seed costs one run, so that
 * all tests of a file run all of them, and a scenario may get another name.
 */
export class SeedsFile {
  constructor(private readonly path: string) {}

  /** @throws UsageError if the file cannot be read, or has a line that is no seed */
  seeds(): string[] {
    if (!existsSync(this.path)) return [];
    const seeds = readText(this.path)
      .split(/\r?\n/)
      .flatMap((line, i) => this.seedIn(line, i + 1) ?? []);
    return [...new Set(seeds)];
  }

  /**
   * Adds a seed. All other lines stay as they are: comments, and what another process has added meanwhile.
   *
   * @returns whether it was not there yet
   * @throws UsageError if the file cannot be written
   */
  add(seed: string, why: string): boolean {
    if (this.seeds().includes(seed)) return false;
    const before = existsSync(this.path) ? readFileSync(this.path, 'utf8') : HEAD;
    const lines = before.trimEnd().split('\n');
    // In the order of seeds. At the end, any two branches that add one would be in conflict.
    const at = lines.findIndex((line, i) => isBefore(seed, this.seedIn(line.trimEnd(), i + 1)));
    const added = `${written(seed)}  # ${legible(why)}`;
    writeWhole(this.path, [`${lines.toSpliced(at < 0 ? lines.length : at, 0, added).join('\n')}\n`]);
    return true;
  }

  private seedIn(line: string, number: number): string | null {
    const text = line.trim();
    if (text === '' || text.startsWith('#') || MERGE_MARK.test(text)) return null;
    const quoted = /^"(?:[^"\\]|\\.)*"/.exec(text)?.[0];
    const seed = quoted === undefined ? text.replace(/\s+#.*/, '') : unquoted(quoted);
    if (seed !== null && seed !== '' && seed.length <= SEED_MAX) return seed;
    throw new UsageError(
      'seeds-file',
      `${shown(this.path)}:${number}: a seed was expected, found ${legible(text.slice(0, 80))}`,
    );
  }
}

function unquoted(text: string): string | null {
  try {
    return JSON.parse(text) as string;
  } catch {
    return null;
  }
}

/** Only what could be read as something else is quoted. */
function written(seed: string): string {
  return /^[^\s"#<|=>][^\s#]*$/.test(seed) && legible(seed) === seed ? seed : JSON.stringify(seed);
}

function isBefore(seed: string, other: string | null): boolean {
  if (other === null) return false;
  const [a, b] = [Number(seed), Number(other)];
  return Number.isNaN(a) || Number.isNaN(b) ? seed < other : a < b;
}
