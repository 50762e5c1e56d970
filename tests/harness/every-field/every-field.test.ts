import { existsSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { fuzzSeed, type SeedOutcome } from '../../../analysis/search/index.js';
import { refuseIdleClaims } from '../../../analysis/search/strategies/claims/idle-claims.js';
import { STRATEGIES } from '../../../analysis/search/strategies/portfolio.js';
import { claimsOf } from '../../../harness/description/claims.js';
import { defineScenario, type Scenario } from '../../../harness/index.js';
import { clients } from '../../../harness/schema/clients-schema.js';
import { scenarioSchema } from '../../../harness/schema/schema.js';
import { swarm } from '../../../harness/schema/swarm-schema.js';
import { byTier, sampled } from '../../optional.js';
import { canary, secondCanary } from './canary.js';
import { FIELDS_WITHOUT_DEMAND, PLAIN, ROWS, ROWS_OF_PROGRAMS, type Row } from './rows.js';

/** A claim must show its bug in this many seeds. A field that only permits a fault may need more. */
const SEEDS = { claim: 20, permission: 300 };

/** Lists the paths below a field: the keys of a mapping, and the entries of a list of known names. */
function pathsOf(path: string, schema: z.ZodType): string[] {
  const inner = schema instanceof z.ZodOptional ? schema.unwrap() : schema;
  if (path === 'swarm.strategies') return STRATEGIES.map(({ name }) => `${path}.${name}`);
  if (inner instanceof z.ZodObject)
    return Object.entries(inner.shape).flatMap(([key, field]) => pathsOf(`${path}.${key}`, field));
  const isListOfNames = inner instanceof z.ZodArray && inner.element instanceof z.ZodEnum;
  return isListOfNames ? inner.element.options.map((name) => `${path}.${name}`) : [path];
}

it('each field of a scenario has a row, or asks for nothing', () => {
  const fields = Object.keys(scenarioSchema.shape).flatMap((key) => (key === 'swarm' ? pathsOf(key, swarm) : key));
  const listed = [...Object.keys(ROWS), ...Object.keys(ROWS_OF_PROGRAMS), ...FIELDS_WITHOUT_DEMAND];
  expect(listed.toSorted()).toEqual(fields.toSorted());
  for (const file of Object.values(ROWS_OF_PROGRAMS))
    expect(existsSync(new URL(`../../${file}`, import.meta.url)), file).toBe(true);
});

/** A way to write the same system. */
interface Spelling {
  readonly nodes: number | readonly string[];
  readonly target: string | { readonly nodes: readonly string[] };
}

const namesOf = (nodes: Spelling['nodes']): readonly string[] =>
  typeof nodes === 'number' ? Array.from({ length: nodes }, (_, i) => `n${i + 1}`) : nodes;

const [policies] = clients.shape.target.unwrap().options;
const SPELLINGS: readonly Spelling[] = [5, ['gate', 'door', 'x', 'y', 'z']].flatMap((nodes) => {
  const gateways = [1, 2].map((count) => ({ nodes: namesOf(nodes).slice(0, count) }));
  return [...policies.options, ...gateways].map((target) => ({ nodes, target }));
});

const withVoters = { ...canary, position: ({ members }) => ({ index: 0, voters: members }) };

function scenarioOf({ nodes, target }: Spelling, fields: Row['under']): Scenario {
  const { operations = [{ request: 'ping' }], hasVoters = false, ...others } = { ...PLAIN, ...fields };
  return defineScenario({
    name: 'canary',
    summary: 'Each node answers alone.',
    protocol: hasVoters ? withVoters : canary,
    versions: { second: secondCanary },
    nodes,
    ...(others.swarm.upgrade?.nodes !== undefined && { zones: { last: namesOf(nodes).slice(-1) } }),
    until: '2s',
    progress: '600ms',
    network: { latency: { constant: '1ms' } },
    clocks: true,
    clients: { count: 2, operations, target, timeout: '100ms', think: { constant: '30ms' } },
    ...others,
  });
}

/** Runs seeds up to the first that does not pass. */
function campaign(scenario: Scenario, seeds: number, bug?: string): SeedOutcome[] {
  refuseIdleClaims(scenario);
  const outcomes: SeedOutcome[] = [];
  while (outcomes.length < seeds && (outcomes.at(-1)?.verdict ?? 'ok') === 'ok')
    outcomes.push(fuzzSeed(scenario, `${outcomes.length + 1}`, { settings: {}, ...(bug && { bug }) }));
  return outcomes;
}

const problemsIn = (outcomes: readonly SeedOutcome[]): string[] =>
  outcomes.flatMap(({ seed, verdict, message, warnings = [] }) => [
    ...(verdict === 'ok' ? [] : [`seed ${seed}: ${message}`]),
    ...warnings.filter(({ isQuestion }) => isQuestion).map((question) => `seed ${seed}: ${question.message}`),
  ]);

function expectFailure(field: string, { bug, under }: Row, spelling: Spelling): void {
  const scenario = scenarioOf(spelling, under);
  const isClaim = claimsOf(scenario).some(({ setting }) => field.startsWith(setting));
  const broken = campaign(scenario, isClaim ? SEEDS.claim : SEEDS.permission, bug).at(-1)!;
  expect(broken.verdict, 'the broken system').toBe('violation');
}

function expectControlsToPass({ bug, under, without = {} }: Row, spelling: Spelling): void {
  const scenario = scenarioOf(spelling, under);
  const claims = claimsOf(scenario).map(({ setting }) => setting);
  expect(problemsIn(campaign(scenarioOf(spelling, without), SEEDS.claim, bug)), 'without the field').toEqual([]);
  const twin = campaign(scenario, SEEDS.claim);
  expect(problemsIn(twin), 'the correct twin').toEqual([]);
  expect(new Set(twin.flatMap(({ reach }) => reach!.done.claims ?? []))).toEqual(new Set(claims));
}

describe.each(Object.entries(ROWS).map(([field, row], index) => ({ field, row, index })))('$field', (given) => {
  const { field, row, index } = given;
  // Only numbered nodes can vary in number.
  const spellings = SPELLINGS.filter(({ nodes }) => field !== 'swarm.nodesMin' || typeof nodes === 'number');
  // The default tier tries one spelling of each field, and the slower controls of every fifth field.
  const hasControls = byTier(index % 5 === 0, true);
  it.each(sampled(spellings, { every: spellings.length, from: index }))('%j', (spelling) => {
    expectFailure(field, row, spelling);
    if (hasControls) expectControlsToPass(row, spelling);
  });
});
