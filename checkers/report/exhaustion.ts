import type { Exhausted, Spent } from '../budget.js';

const WHAT: Readonly<Record<Exhausted, string>> = {
  steps: 'the step budget',
  memory: 'the memory budget',
  stopped: 'the time limit',
};

/** Describes which resource ran out. */
export function ranOut(exhausted: Exhausted): string {
  return `${WHAT[exhausted]} ran out`;
}

/** Describes which resource ran out and how much had been used. */
export function describeExhaustion(exhausted: Exhausted, spent: Spent | undefined): string {
  return `${ranOut(exhausted)}${spent === undefined ? '' : ` after ${formatSpent(spent)}`}`;
}

function formatSpent({ steps, memoryBytes }: Spent): string {
  return `${String(steps).replaceAll(/\B(?=(\d{3})+$)/g, ',')} steps and ${(memoryBytes / 1_048_576).toFixed(1)} MB`;
}
