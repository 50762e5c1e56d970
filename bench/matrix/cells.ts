import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { namesLimitOf, type Defect } from './defects.js';
import type { Way } from './ways.js';

/** The result of `fuzz` for one system, tested in one way. */
export interface Cell {
  readonly way: Way;
  readonly defect: Defect | 'none';
  readonly status: number | null;
  readonly isGreen: boolean;
  /** The entries under "not checked". */
  readonly notChecked: readonly string[];
  readonly output: string;
}

type Printed = Pick<SpawnSyncReturns<string>, 'status' | 'stdout' | 'stderr'>;

export type Judgement = 'caught' | 'limit named' | 'FALSE ✓' | 'correct' | 'FALSE ALARM';

const HEADING = '  not checked';
/** The line that counts the entries which are not shown. */
const OMITTED = /.*--full lists all/;
const RUNS = { handlers: 60, node: 20, go: 20 };

/** Returns the arguments of the command that tests one cell. */
export function fuzzArguments(scenario: string, way: Way, defect: Cell['defect']): string[] {
  const flags = ['--runs', String(RUNS[way.language]), '--workers', '1', '--no-shrink'];
  return ['fuzz', scenario, '--set', `options.DEFECT=${defect}`, ...flags];
}

export function cellOf(way: Way, defect: Cell['defect'], { status, stdout, stderr }: Printed): Cell {
  const isGreen = stdout.startsWith('✓');
  return { way, defect, status, isGreen, notChecked: notCheckedIn(stdout), output: stdout + stderr };
}

/**
 * Fuzzes each of the systems in one way.
 * @param checkout the built checkout whose command is tested
 * @param systems the folder with the systems' code
 */
export function runCells(checkout: string, systems: string, way: Way, defects: readonly Cell['defect'][]): Cell[] {
  const folder = mkdtempSync(join(tmpdir(), 'splitbrain-matrix-'));
  const env = { ...process.env, NO_COLOR: '1' };
  const run = (...words: string[]) =>
    spawnSync(process.execPath, [join(checkout, 'bin/splitbrain.js'), ...words], {
      cwd: folder,
      env,
      encoding: 'utf8',
    });
  try {
    cpSync(systems, folder, { recursive: true });
    const scenario = way.prepare({
      folder,
      command(...words) {
        const { status, stdout, stderr } = run(...words);
        if (status !== 0) throw new Error(`splitbrain ${words.join(' ')} exited with ${status}: ${stdout}${stderr}`);
      },
    });
    return defects.map((defect) => cellOf(way, defect, run(...fuzzArguments(scenario, way, defect))));
  } finally {
    rmSync(folder, { recursive: true });
  }
}

/** Reads the report as a user does, so that a limit that is only in the JSON does not count. */
function notCheckedIn(report: string): string[] {
  const section = report.split(/\n(?= {2}\S)/).find((lines) => lines.startsWith(HEADING)) ?? HEADING;
  // An entry starts with a name and a colon, and may continue on further lines.
  const entries = section
    .slice(HEADING.length)
    .replace(OMITTED, '')
    .split(/\n(?=[^:\n]+: )/);
  return entries.map((entry) => entry.trim().replaceAll(/\s+/g, ' '));
}

/** @param all the cells that were run. An entry that all green ones have says nothing about this one. */
export function judge(cell: Cell, all: readonly Cell[]): Judgement {
  const { way, defect, status, isGreen, notChecked } = cell;
  if (defect === 'none')
    return isGreen || (!way.hasCheck && (status === 0 || status === 3)) ? 'correct' : 'FALSE ALARM';
  if (!isGreen) return 'caught';
  const isEverywhere = (entry: string): boolean => all.every((one) => !one.isGreen || one.notChecked.includes(entry));
  const specific = notChecked.filter((entry) => !isEverywhere(entry));
  return namesLimitOf(defect, specific) ? 'limit named' : 'FALSE ✓';
}
