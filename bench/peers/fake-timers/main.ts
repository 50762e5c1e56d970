// Usage: `main.js register|busy|quiet SEEDS`.
import type { Workload } from '../rows.js';
import { runSeeds, TIMER_PROGRAMS } from './run-seeds.js';

const [workload, seeds] = process.argv.slice(2);
console.log(`delivered ${runSeeds(TIMER_PROGRAMS[workload as Workload], Number(seeds))}`);
