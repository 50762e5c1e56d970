import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { definedFields } from '../../base/maps.js';
import { readRepro, shrink, tryRepro, writtenOut, type Repro } from '../../analysis/diagnosis/index.js';
import { reproText } from '../../analysis/diagnosis/repro/repro-text.js';
import type { Scenario } from '../../harness/index.js';
import { SHRINK_RUNS } from '../../host/tasks/defaults.js';
import { inMacrotask } from '../../base/node/macrotask.js';
import { fuzzSeed } from '../../analysis/search/fuzz/fuzz-seed.js';
import { processCpuNs } from '../timing/cpu-clock.js';

export interface BrokenSystem {
  /** The scenarios in which to search for a failure. */
  readonly scenarios: readonly Scenario[];
  /** The planted bug to enable. Without it, the scenarios themselves are broken. */
  readonly bug?: string | undefined;
}

/**
 * Returns the minimized repro of a bug, or null if no failure was found. The result is kept in a file, which is empty
 * in the second case.
 *
 * @param seconds the limit on the CPU time of the search, and of shrinking
 */
export async function shrunkRepro(planted: BrokenSystem, file: string, seconds: number): Promise<Repro | null> {
  if (!existsSync(file)) {
    const repro = await findAndShrink(planted, seconds);
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, repro === null ? '' : reproText(repro));
  }
  const text = readFileSync(file, 'utf8');
  return text === '' ? null : readRepro(text, file);
}

async function findAndShrink(system: BrokenSystem, seconds: number): Promise<Repro | null> {
  const { bug, scenarios } = system;
  const isLate = deadline(seconds);
  for (let seed = 1; !isLate(); seed++) {
    for (const scenario of scenarios) {
      const options = { settings: {}, ...definedFields({ bug }) };
      const { repro, strategy } = await inMacrotask(() => fuzzSeed(scenario, String(seed), options));
      if (repro === null) continue;
      const { bug: _, ...withoutBug } = repro;
      if (bug !== undefined && tryRepro(scenario, withoutBug).cause !== null) continue;
      const origin = { seed: String(seed), runs: seed, ...definedFields({ strategy }) };
      return minimized(scenario, { ...repro, origin }, seconds);
    }
  }
  return null;
}

async function minimized(scenario: Scenario, found: Repro, seconds: number): Promise<Repro | null> {
  const small = await shrink(
    found,
    {
      run: (repros) => inMacrotask(() => repros.map((repro) => tryRepro(scenario, repro))),
      writeOut: (repro) => inMacrotask(() => writtenOut(scenario, repro)),
      stopped: deadline(seconds),
    },
    { runsMax: SHRINK_RUNS },
  );
  return small?.repro ?? null;
}

function deadline(seconds: number): () => boolean {
  const end = processCpuNs() + 1e9 * seconds;
  return () => processCpuNs() > end;
}
