import { createHash } from 'node:crypto';
import { drawSwarm } from '../../../../analysis/search/strategies/draw-swarm.ts';
import { STRATEGIES, strategyOf } from '../../../../analysis/search/strategies/portfolio.ts';
import { defineProtocol } from '../../../../host/api/engine.ts';
import { fuzzSeed } from '../../../../host/api/fuzz.ts';
import { definePrograms, inMacrotask } from '../../../../host/api/runtime.ts';
import { defineScenario } from '../../../../host/api/scenarios.ts';
import { systemsOf } from './systems.js';

const API = { defineProtocol, definePrograms };
const STRATEGY_NAMES = STRATEGIES.map(({ name }) => name).filter((name) => name !== 'self-model');

const seedsUpTo = (length) => Array.from({ length }, (_, i) => String(i + 1));

/** The order of keys has no meaning. */
function canonical(_key, value) {
  if (value === null || typeof value !== 'object' || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}

function hashOf(value) {
  return createHash('sha256').update(JSON.stringify(value, canonical)).digest('hex').slice(0, 8);
}

/** The digest covers what no announced plan shows: an early end, twins, and the steps of `phases`. */
async function hashOfSeeds(scenario, seeds) {
  const seen = [];
  for (const seed of seeds) {
    const options = { settings: {}, onRun: (plan) => seen.push(plan) };
    const { verdict, digest, events } = await inMacrotask(() => fuzzSeed(scenario, seed, options));
    seen.push({ verdict, digest, events });
  }
  return hashOf(seen);
}

async function hashesOfSystem(definition) {
  const scenario = defineScenario(definition);
  const hashes = { drawn: hashOf(seedsUpTo(50).map((seed) => drawSwarm(scenario, seed))) };

  const assignments = seedsUpTo(200).map((seed) => strategyOf(scenario, seed));
  hashes.portfolio = hashOf(assignments.map(({ strategy, turn }) => [strategy.name, turn]));
  const isByzantine = definition.swarm.byzantine !== undefined;
  for (const name of STRATEGY_NAMES.filter((strategy) => (strategy === 'twins') === isByzantine)) {
    const alone = defineScenario({ ...definition, swarm: { ...definition.swarm, strategies: name } });
    hashes[name] = await hashOfSeeds(alone, seedsUpTo(3));
  }
  return hashes;
}

export const SYSTEM_NAMES = systemsOf(API).map(([name]) => name);

/** Returns a table of hashes, by system and strategy. */
export async function planHashes(names = SYSTEM_NAMES) {
  const definitions = new Map(systemsOf(API));
  const table = {};
  for (const name of names) table[name] = await hashesOfSystem(definitions.get(name));
  return table;
}
