import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { readRepro, shrink, tryRepro, writtenOut, type Repro } from '../../diagnosis/index.js';
import { reproText } from '../../diagnosis/repro/repro-text.js';
import type { Scenario } from '../../harness/index.js';
import { SHRINK_RUNS } from '../../runner/tasks/defaults.js';
import { fuzzSeed } from '../../search/fuzz/fuzz-seed.js';
import type { PlantedBug } from './planted-bugs.js';

/**
 * Returns the minimized repro of a bug, or null if no failure was found. The result is kept in a file, which is empty
 * in the second case.
 *
 * @param seconds the time limit of the search, and of shrinking
 */
export async function shrunkRepro(planted: PlantedBug, file: string, seconds: number): Promise<Repro | null> {
  if (!existsSync(file)) {
    const repro = await findAndShrink(planted, seconds);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, repro === null ? '' : reproText(repro));
  }
  const text = readFileSync(file, 'utf8');
  return text === '' ? null : readRepro(text, file);
}

async function findAndShrink({ bug, scenarios }: PlantedBug, seconds: number): Promise<Repro | null> {
  const isLate = deadline(seconds);
  for (let seed = 1; !isLate(); seed++) {
    for (const scenario of scenarios) {
      const { repro } = fuzzSeed(scenario, String(seed), { settings: {}, bug });
      if (repro === null) continue;
      const { bug: _, ...withoutBug } = repro;
      if (tryRepro(scenario, withoutBug).cause === null) return minimized(scenario, repro, seconds);
    }
  }
  return null;
}

async function minimized(scenario: Scenario, found: Repro, seconds: number): Promise<Repro | null> {
  const small = await shrink(
    found,
    {
      run: (repros) => Promise.resolve(repros.map((repro) => tryRepro(scenario, repro))),
      writeOut: (repro) => Promise.resolve(writtenOut(scenario, repro)),
      stopped: deadline(seconds),
    },
    { runsMax: SHRINK_RUNS },
  );
  return small?.repro ?? null;
}

function deadline(seconds: number): () => boolean {
  const end = performance.now() + 1_000 * seconds;
  return () => performance.now() > end;
}
