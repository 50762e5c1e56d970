import { afterAll, describe, expect, it } from 'vitest';
import { Simulation } from '../../engine/index.js';
import {
  protocols,
  runScenario,
  simulationConfig,
  withSettings,
  type Scenario,
  type ScenarioRun,
} from '../../harness/index.js';
import { asBuiltIn } from '../../harness/wording/edit-advice.js';
import { checksReport } from '../../analysis/report/json/checks-report.js';
import { mainGaps } from '../../analysis/report/main-gaps.js';
import { catalogue } from '../../scenarios/index.js';
import { SOAK } from '../checkers/soak.js';
import { CORE_PROTOCOLS } from '../subjects.js';
import { byTier, sampled } from '../optional.js';
import { named, runs, SEEDS } from './catalogue-runs.js';
import { editAdviceIn } from './edit-advice.js';

const scenarios = catalogue.filter((entry): entry is Scenario => entry.kind === 'scenario');
const bugScenarios = new Set(protocols.flatMap(({ bugs }) => Object.values(bugs).map(({ scenario }) => scenario)));
const knownRuns = new Map<string, ScenarioRun>();
afterAll(() => knownRuns.clear());

/** Returns the memoized run of a built-in scenario. */
function runOf(name: string, seed: string): ScenarioRun {
  const key = `${name} ${seed}`;
  if (!knownRuns.has(key)) knownRuns.set(key, runScenario(asBuiltIn(named(name)), { seed, evidence: false }));
  return knownRuns.get(key)!;
}

const LONG_RUN_EVENTS = 1_500;
const COMPARED_EVENTS_MAX = byTier(1_500, 4_000);

/** A scenario with long runs gets only the first seed, except with `SOAK=2`. */
function seedsOf(name: string): readonly string[] {
  const isLong = SOAK === 1 && runOf(name, SEEDS[0]).result.events > LONG_RUN_EVENTS;
  return isLong ? [SEEDS[0]] : sampled(SEEDS, { every: 3 });
}

/** True for a storm that catalogue-fuzz.test.ts runs with further faults. */
function isFuzzedStorm({ name, swarm }: Scenario): boolean {
  return swarm !== undefined && /\/stormy(-|$)/.test(name) && !bugScenarios.has(name);
}

/** True for each protocol's first scenario and its main storm, which together run most of its code. */
function isRepresentative(scenario: Scenario): boolean {
  const first = scenarios.find(({ protocol }) => protocol.name === scenario.protocol.name);
  return scenario === first || scenario.name.endsWith('/stormy');
}

function average(judged: readonly ScenarioRun[], mark: string): number {
  return judged.reduce((sum, { result }) => sum + (result.marks.get(mark) ?? 0), 0) / judged.length;
}

describe('the catalogue', () => {
  it('has unique names, each prefixed with its protocol', () => {
    const names = catalogue.map(({ name }) => name);
    expect(new Set(names).size).toBe(names.length);
    // Comparisons across stores and outages have their own prefixes.
    const own = catalogue.filter(({ name }) => !/^(cap|compare|outages)\//.test(name));
    for (const { name, protocol } of own) expect(name.startsWith(`${protocol.name}/`), name).toBe(true);
  });

  it('describes the purpose of each scenario', () => {
    for (const { name, summary, teaches } of catalogue) {
      expect(summary.length, name).toBeLessThan(140);
      expect(teaches, name).toBeTruthy();
    }
  });
});

/** The outcome of these scenarios depends on the seed; they are tested below. */
const BY_CHANCE = 'two-generals/lossy-messengers';

/** Returns the names of the chosen scenarios, or of all with `SOAK=2`. */
function namesOf(isChosen: (scenario: Scenario) => boolean): string[] {
  return scenarios.filter((scenario) => SOAK > 1 || isChosen(scenario)).map(({ name }) => name);
}

const withOutcome = namesOf((scenario) => !isFuzzedStorm(scenario)).filter((name) => name !== BY_CHANCE);
const isCore = (name: string): boolean => CORE_PROTOCOLS.includes(named(name).protocol.name);
const peripheral = withOutcome.filter((name) => !isCore(name));
const predictable = [...withOutcome.filter(isCore), ...sampled(peripheral, { every: 4 })];

it.each(predictable)('%s has its expected outcome with every seed', (name) => {
  for (const seed of seedsOf(name)) {
    const { outcome, violations, whyUndecided } = runOf(name, seed);
    expect(outcome, `seed ${seed}: ${whyUndecided ?? ''} ${JSON.stringify(violations)}`).toBe('ok');
  }
});

it.each(predictable)('%s does not advise editing it', (name) => {
  const run = runOf(name, SEEDS[0]);
  const report = checksReport(run);
  const gaps = [...report.notChecked, ...mainGaps(report, 'run').shown];
  expect(editAdviceIn(gaps, run.warnings)).toEqual([]);
});

it.each(namesOf(isRepresentative))('%s gives the same run in both execution modes', (name) => {
  const config = simulationConfig(named(name), { seed: SEEDS[0] });
  // Recorded mode is slow, so only the beginning of a long run is compared, except with `SOAK=2`.
  const compared = SOAK > 1 ? config : { ...config, budget: { ...config.budget, events: COMPARED_EVENTS_MAX } };
  const known = knownRuns.get(`${name} ${SEEDS[0]}`)?.result;
  const direct = known !== undefined && known.events < COMPARED_EVENTS_MAX ? known : new Simulation(compared).run();
  expect(new Simulation({ ...compared, executionMode: 'recorded' }).run().digest).toBe(direct.digest);
});

describe('scenarios demonstrate what they describe', () => {
  it.each([
    ['raft/happy-path', 'became-leader', 1, 1],
    ['raft/leader-crash', 'became-leader', 2, 10],
    ['raft/majority-partition', 'update-overwritten', 0.5, Infinity],
    ['raft/minority-partition', 'became-leader', 1.2, 3],
    ['raft/paused-leader', 'became-leader', 3, 6],
    ['raft/flapping-link', 'became-leader', 8, Infinity],
    ['raft/pre-vote', 'became-leader', 1, 2],
    ['raft/deaf-leader', 'lost-quorum', 1, 2],
    ['raft/quorum-loss', 'lost-quorum', 1, 2],
    ['raft/log-compaction', 'installed-snapshot', 1, Infinity],
    ['raft/log-compaction', 'compacted-log', 5, Infinity],
    ['raft/unsynced-disk', 'dropped-torn-tail', 0.5, Infinity],
    ['raft/rolling-upgrade', 'became-pre-candidate', 0.5, Infinity],
    ['raft/clock-skew-lease', 'lease-read-served', 200, Infinity],
    ['two-phase-commit/happy-path', 'abort', 1, Infinity],
    ['two-phase-commit/coordinator-crash', 'blocked', 2, 2],
    ['two-phase-commit/cooperative-termination', 'blocked', 0, 0],
    ['two-phase-commit/uncertain-together', 'blocked', 2, 2],
    ['two-phase-commit/stormy', 'blocked', 1, Infinity],
  ])('%s: %s', (name, mark, least, most) => {
    const times = average(
      SEEDS.map((seed) => runOf(name, seed)),
      mark,
    );
    expect(times).toBeGreaterThanOrEqual(least);
    expect(times).toBeLessThanOrEqual(most);
  });

  it('without CheckQuorum, a leader that receives no messages blocks all clients', () => {
    const duringFault = (quorum: boolean): number => {
      const scenario = withSettings(named('raft/deaf-leader'), { 'options.checkQuorum': String(quorum) });
      const { history } = runScenario(scenario, { seed: '1' }).result;
      return history.filter(({ type, time }) => type === 'ok' && time > 3_000_000 && time < 5_000_000).length;
    };
    expect(duringFault(true)).toBeGreaterThan(20);
    expect(duringFault(false)).toBe(0);
  });

  it('without PreVote, a flapping link disrupts the leader again', () => {
    const scenario = withSettings(named('raft/pre-vote'), {
      'options.preVote': 'false',
      'options.checkQuorum': 'false',
    });
    expect(average(runs(scenario), 'became-leader')).toBeGreaterThan(5);
  });

  it('with lossy messengers, the generals disagree in about one run in ten', () => {
    const generals = named(BY_CHANCE);
    const parted = Array.from({ length: 1000 }, (_, seed) => runScenario(generals, { seed: String(seed) })).filter(
      ({ verdict, violations }) => verdict === 'violation' && violations[0]?.property === 'coordinated attack',
    );
    // The expected rate is 0.8³ · 0.2, within four standard deviations.
    expect(Math.abs(parted.length / 1000 - 0.1024)).toBeLessThan(4 * Math.sqrt((0.1024 * 0.8976) / 1000));
  });
});
