import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { additionsIn } from '../../../analysis/diagnosis/repro/judge-repro.js';
import { isPermanentCrash, kindOf } from '../../../engine/faults/fault.js';
import { descriptionOf } from '../../../harness/description/system-description.js';
import { runScenario } from '../../../harness/index.js';
import { DESIGN_ASSUMPTIONS } from '../../../harness/judge/excuses.js';
import { lengthFor } from '../../../harness/swarm/plan-frame.js';
import { mainGaps } from '../../../analysis/report/main-gaps.js';
import { omittedSearch } from '../../../analysis/search/fuzz/omitted-search.js';
import { byTier } from '../../optional.js';
import { NAMINGS, PLANNING_STRATEGIES, plansOf, scenarioOf, setups, SPELLINGS } from './generated-scenarios.js';

const SOAK = Number(process.env['SOAK'] ?? 1);

const holds = (runs, ...property) =>
  fc.assert(fc.property(...property), { seed: 1, numRuns: byTier(Math.ceil(runs / 8), runs) * SOAK });
const namings = fc.constantFrom(...NAMINGS);
const spellings = fc.constantFrom(...Object.keys(SPELLINGS));
const STRATEGIES = PLANNING_STRATEGIES.map((strategy) => [strategy.name, strategy]);

/** Replaces each name of a node with its index. */
function anonymous(value, naming) {
  const withIndex = (_key, field) => (naming.includes(field) ? `node ${naming.indexOf(field)}` : field);
  return JSON.parse(JSON.stringify(value, withIndex));
}

function kindsIn(plan) {
  if (plan === null) return ['no plan'];
  const { faults = [], clients = {}, until, nodes } = plan.added;
  const lost = faults
    .filter(isPermanentCrash)
    .reduce((sum, { target }) => sum + (target.random ?? [target].flat().length), 0);
  return [
    ...faults.map((fault) => fault.do),
    ...Object.keys(clients.opening ?? {}).map((trait) => `load: ${trait}`),
    ...(lost > 0 ? [`outage of ${lost}`] : []),
    ...(until > 2_000_000 ? ['longer run'] : []),
    ...(nodes === undefined ? [] : ['smaller cluster']),
  ];
}

/** Returns the kinds of fault and load that only the first scenario gets. A random sample may lack a rare kind. */
function lostKinds(strategy, before, after) {
  const kept = new Set(plansOf(after, strategy, 160).flatMap(kindsIn));
  const kinds = plansOf(before, strategy, 40).flatMap((plan) => [...new Set(kindsIn(plan))]);
  return [...new Set(kinds)].filter((kind) => kinds.filter((other) => other === kind).length > 2 && !kept.has(kind));
}

describe('renaming the nodes', () => {
  it('renames the description', async () => {
    const described = (setup, naming) => anonymous(descriptionOf(scenarioOf(setup, { naming })), naming);
    await holds(300, setups, namings, (setup, naming) => {
      expect(described(setup, naming)).toEqual(described(setup, NAMINGS[0]));
    });
  });

  const otherNamings = fc.constantFrom(...NAMINGS.slice(1));

  it.each(STRATEGIES.filter(([, { plan }]) => plan))('renames the plans of %s', async (_, strategy) => {
    const planned = (setup, naming) => anonymous(plansOf(scenarioOf(setup, { naming }), strategy, 30), naming);
    await holds(30, setups, otherNamings, (setup, naming) => {
      expect(planned(setup, naming)).toEqual(planned(setup, NAMINGS[0]));
    });
  });

  // Names seed the random choices of a profiling run, so these strategies can give a seed another of their plans.
  it.each(STRATEGIES.filter(([, { plan }]) => !plan))('leaves the same faults possible in %s', async (_, strategy) => {
    await holds(10, setups, otherNamings, (setup, naming) => {
      const counted = scenarioOf(setup);
      const renamed = scenarioOf(setup, { naming });
      expect([...lostKinds(strategy, counted, renamed), ...lostKinds(strategy, renamed, counted)]).toEqual([]);
    });
  });
});

it('equivalent ways to write a fault and its repair give the same description', async () => {
  await holds(500, setups, spellings, (setup, spelling) => {
    expect(descriptionOf(scenarioOf(setup, { spelling }))).toEqual(descriptionOf(scenarioOf(setup)));
  });
});

describe('a harmless addition', () => {
  const additions = fc.constantFrom(
    { script: [{ at: 0, client: 'c9', request: 'read' }] },
    { script: [{ at: '300ms', client: 'c9', request: 'ping' }] },
    { faults: [{ do: 'pause', target: 'n1', at: '1ms', for: '1ms' }] },
    { faults: [{ do: 'pause', target: 'n1', at: '1900ms', for: '1ms' }] },
    { faults: SPELLINGS['stop and start']({ kind: 'crash', begin: 700, duration: 1 }, 'n1') },
  );

  const NO_FAULTS = ['no plan', 'smaller cluster'];

  const shownGaps = (scenario) =>
    mainGaps({ notChecked: omittedSearch(scenario) }, 'campaign').shown.map(({ check }) => check);

  function isReported(kind, gaps, strategy) {
    if (kind.startsWith('outage')) return gaps.includes('permanent outages');
    if (kind.startsWith('load') && strategy.name === 'dense' && gaps.includes('bursts of requests')) return true;
    return gaps.includes('other loads') || (kind === 'longer run' && gaps.includes('longer outages'));
  }

  it.each(STRATEGIES)('removes no kind of fault or load from %s, or the short report says so', async (_, strategy) => {
    const plain = setups.map((setup) => ({ ...setup, outages: [] }));
    await holds(12, plain, additions, (setup, extra) => {
      const scenario = scenarioOf(setup, { extra });
      const lost = lostKinds(strategy, scenarioOf(setup), scenario).filter((kind) => !NO_FAULTS.includes(kind));
      expect(lost.filter((kind) => !isReported(kind, shownGaps(scenario), strategy))).toEqual([]);
    });
  });
});

describe('in every milder plan', () => {
  const targetsOf = ({ target }) => [target ?? []].flat();

  /** Returns the beginning and the end of a written fault at each of its nodes, among the faults that a run injected. */
  function periodsOf(written, injected) {
    const isSame = (fault) => fault.do === written.do && fault.at === written.at + (written.after ?? 0);
    const index = injected.findIndex(isSame);
    if (index === -1) return 'never injected';
    const undoing = injected.slice(index + 1).filter((later) => kindOf(later).undoes?.(later, written));
    return (written.target === undefined ? [null] : targetsOf(written)).map((node) => {
      const repair = undoing.find((later) => node === null || targetsOf(later).includes(node));
      const { at, for: duration = Infinity } = injected[index];
      return { from: at, to: Math.min(at + duration, repair?.at ?? Infinity) };
    });
  }

  /** The run is long enough for every repair, and for the excuse that gives more time. */
  const withLongRun = (scenario, plan) => ({ ...plan, added: { ...plan.added, ...lengthFor(scenario, 6_000_000) } });

  function expectSamePeriods(scenario, plan, execute) {
    const run = execute(plan);
    const timeline = ({ result }) => scenario.faults.map((written) => periodsOf(written, result.struckFaults));
    // Only a plan with a deaf node can have that excuse, and it changes only the clients.
    for (const { milder, name } of DESIGN_ASSUMPTIONS.filter(({ reasons }) => reasons[0].name !== 'deaf node'))
      expect(timeline(execute(milder({ scenario, plan, run }))), name).toEqual(timeline(run));
  }

  it('of a single added crash, each written fault begins and ends as it did before', async () => {
    const added = { faults: [{ do: 'crash', target: { random: 1 }, at: 1, for: 1 }] };
    const withFaults = setups.filter(({ outages }) => outages.length > 0);
    await holds(60, withFaults, spellings, (setup, spelling) => {
      const scenario = scenarioOf(setup, { spelling });
      const plan = withLongRun(scenario, { added, drawn: ['crash'], families: ['crash'] });
      expectSamePeriods(scenario, plan, (one) => runScenario(scenario, { ...one.added, seed: '1', warnings: false }));
    });
  });

  it.each(STRATEGIES)('of %s, each written fault begins and ends as it did before', async (_, strategy) => {
    const withFaults = setups.filter(({ outages }) => outages.length > 0);
    await holds(8, withFaults, spellings, fc.nat(5), (setup, spelling, seed) => {
      const scenario = scenarioOf(setup, { spelling });
      const drawn = plansOf(scenario, strategy, seed + 1).at(-1) ?? { added: {}, drawn: [], families: [] };
      const plan = withLongRun(scenario, drawn);
      const options = { seed: '1', warnings: false };
      expectSamePeriods(scenario, plan, ({ added }) => runScenario(scenario, { ...added, ...options }));

      // A shrunk repro has an explicit plan, in which the written faults stand among the fuzzer's.
      const faults = [...scenario.faults, ...(plan.added.faults ?? [])];
      if (additionsIn(scenario, { fuzzed: true, plan: { faults } }) === undefined) return;
      const explicit = { ...plan, added: { ...plan.added, faults } };
      const bare = { ...scenario, faults: [] };
      expectSamePeriods(scenario, explicit, ({ added }) => runScenario(bare, { ...added, ...options }));
    });
  });
});
