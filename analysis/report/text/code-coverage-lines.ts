import type { CoverageReport } from '../json/fields.js';
import { label, many, prose, wrapped } from './layout.js';
import type { Terminal } from './terminal.js';

const PLACES_SHOWN_MAX = 12;

/**
 * Formats the result of `--coverage`.
 *
 * @param runs the number of all runs. A resumed or merged campaign may have measured only some.
 */
export function codeCoverageLines(coverage: CoverageReport | undefined, runs: number, terminal: Terminal): string[] {
  if (coverage === undefined) return [];
  const { files, functions, branches, missedFunctions, missedBranches, lcov } = coverage;
  if (files.length === 0)
    return prose('coverage', 'none: it is measured only for your own JavaScript and TypeScript files', terminal);
  const measured = coverage.runs < runs ? `, measured in ${coverage.runs} of ${many(runs, 'run')}` : '';
  const totals = `${functions.ran} of ${many(functions.total, 'function')} and ${branches.ran} of ${branches.total} branches`;
  const branchPlaces = Array.from(Map.groupBy(missedBranches, ({ file }) => file)).flatMap(([file, arms]) =>
    [...new Set(arms.map(({ line }) => line))].map((line, i) => (i === 0 ? `${file}:${line}` : `${line}`)),
  );
  const functionPlaces = missedFunctions.map(({ file, line, name }) => `${name} (${file}:${line})`);
  return [
    ...prose('coverage', `${totals} in ${many(files.length, 'file')}${measured}`, terminal),
    ...wrapped('never ran', firstPlaces(functionPlaces), terminal),
    ...wrapped('never taken', firstPlaces(branchPlaces), terminal),
    ...(lcov === null ? [] : [label('wrote', lcov, terminal)]),
  ];
}

function firstPlaces(places: readonly string[]): readonly string[] {
  const more = places.length - PLACES_SHOWN_MAX;
  return more > 0 ? [...places.slice(0, PLACES_SHOWN_MAX), `and ${more} more`] : places;
}
