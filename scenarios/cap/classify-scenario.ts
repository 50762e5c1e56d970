import type { HostServices } from '../../engine/index.js';
import { editAdvice } from '../../harness/check/edit-advice.js';
import { nodesOf, type Scenario } from '../../harness/schema/scenario.js';
import { availability, isTotal, percentAnswered, type Availability } from './availability.js';
import { allNodes, cutReport, duringCut, type CapReport, type CutRun } from './cap.js';
import { classOf } from './classify.js';
import { cutOf, CUTS, EACH_ALONE, type Cut, type CutName } from './cuts.js';
import { lostAdditions, totalLosses } from './losses.js';
import { pacelcOf } from './pacelc.js';
import { BOUND, CALM, FAULT_FREE_END } from './cap-run.js';
import { EARLY_END, ScenarioProber } from './scenario-prober.js';

const BLIND_ADVICE = '; write $unique values, and read the same keys';
const HARD_ADVICE = '; write $unique values, or raise clients.keys to 3';

/**
 * Measures a scenario as `measureCap` measures a built-in store. The scenario was not written for this purpose, so
 * the class is `undecided` unless the runs support it.
 *
 * @throws UsageError if the scenario has no suitable check, or serves no reads or no writes
 */
export function classifyScenario(scenario: Scenario, seeds: readonly string[], host: HostServices = {}): CapReport {
  const prober = new ScenarioProber(scenario, seeds[0]!, host);
  const { baseline, called, sites, check } = prober;
  const { cuts, runs } = partitionAllWays(prober, seeds);
  const pacelc = pacelcOf(prober, seeds);
  const noFault = availability(baseline.probes, { ...CALM, to: FAULT_FREE_END }, BOUND, allNodes(called.length));
  const isRefutedByCut = cuts.some(({ verdict }) => verdict === 'refuted');
  const isRefutedWithoutCut = pacelc.refuted || baseline.check(false).verdict === 'violation';
  const refuted = isRefutedByCut || isRefutedWithoutCut;
  // A broken invariant casts no doubt on a counterexample, but a node that has died distorts the availability.
  const isSound = refuted && !prober.problems.has('no-exceptions') && !prober.problems.has(EARLY_END);
  const problems = [...prober.problems.values()];
  const doubts = problems.length === 0 || isSound ? availabilityDoubts(runs, noFault, called) : problems;
  const isBlind = !refuted && !check.noticesStaleReads(baseline.result.history);
  if (isBlind) doubts.push(`the check would not notice stale reads${editAdvice(scenario, BLIND_ADVICE)}`);
  if (!refuted && cuts.some(({ verdict }) => verdict === 'undecided'))
    doubts.push(`a history was too hard to check${editAdvice(scenario, HARD_ADVICE)}`);
  const elseClass = isRefutedWithoutCut ? 'neither' : isBlind ? 'undecided' : 'C';
  return {
    store: scenario.name,
    configuration: `${sites.length} sites`,
    class: doubts.length > 0 ? 'undecided' : classOf(cuts.map(({ all }) => ({ all, refuted }))),
    pacelc: { ...pacelc, class: pacelc.class === 'C' ? elseClass : pacelc.class, refuted: isRefutedWithoutCut },
    noFault,
    cuts,
    ...lossesOf(runs, prober),
    seeds,
    runs: runs.length,
    nodes: called,
    notes: [
      ...doubts.map((doubt) => `Undecided: ${doubt}.`),
      ...(refuted && !isRefutedByCut ? ['Linearizability was refuted only in a run without a partition.'] : []),
      ...(isSound ? problems.map((problem) => `Also, ${problem}.`) : []),
      ...limitsOf(scenario, prober),
    ],
  };
}

function partitionAllWays(
  prober: ScenarioProber,
  seeds: readonly string[],
): Pick<CapReport, 'cuts'> & { runs: CutRun[] } {
  const sites = prober.sites.length;
  const isPossible: Partial<Record<CutName, boolean>> = {
    'leader in the minority': seeds.every((seed) => prober.leader(seed) >= 0),
    halves: sites % 2 === 0 && sites > 2,
    bridge: sites > 2,
  };
  // With few sites, several kinds of partition coincide.
  const runs = new Map<string, CutRun>();
  const runOf = (seed: string, cut: Cut): CutRun => {
    const key = JSON.stringify([seed, cut.sides, cut.oneWay]);
    if (!runs.has(key)) runs.set(key, prober.partitioned(seed, cut));
    return runs.get(key)!;
  };
  const runsOf = (name: CutName, seed: string): CutRun[] =>
    (name === EACH_ALONE ? allNodes(sites) : [prober.leader(seed)]).map((site) =>
      runOf(seed, cutOf(name, site, sites)),
    );
  const cuts = ([...CUTS, EACH_ALONE] as const)
    .filter((name) => isPossible[name] ?? true)
    .map((name) =>
      cutReport(
        name,
        seeds.flatMap((seed) => runsOf(name, seed)),
      ),
    );
  return { cuts, runs: [...runs.values()] };
}

/**
 * A store that rejects one request in twenty whatever the network does has not chosen consistency over availability.
 * Unanswered requests therefore count only if some node falls clearly below the level without faults.
 */
function availabilityDoubts(runs: readonly CutRun[], noFault: Availability, called: readonly string[]): string[] {
  const byNode = runs.flatMap((run) => called.map((node, i) => ({ node, ...duringCut(run, [i]) })));
  for (const kind of ['reads', 'writes'] as const) {
    const unasked = byNode.find((one) => one[kind].asked === 0);
    const asked = byNode.map((one) => one[kind]).filter((one) => one.asked > 0);
    const threshold = isTotal(noFault[kind]) ? 0.9 : noFault[kind].ok / 2;
    // Once reads are unavailable, the class does not depend on writes.
    if (asked.some(({ ok }) => ok < threshold)) return [];
    if (!asked.every(isTotal))
      return [
        `some ${kind} were not answered, but the partitions may not be the cause: without faults, ${percentAnswered(noFault[kind])}% were answered`,
      ];
    if (unasked !== undefined) return [`${unasked.node} got no ${kind} during a partition`];
  }
  return [];
}

function lossesOf(runs: readonly CutRun[], { check }: ScenarioProber): Pick<CapReport, 'losses' | 'lossesBy'> {
  const { model } = check;
  const counted = runs.flatMap(({ probes }) => (model && lostAdditions(probes, model)) ?? []);
  if (counted.length < runs.length)
    return { losses: null, lossesBy: 'not every write is a single addition to a list or a set' };
  return { losses: totalLosses(counted), lossesBy: 'additions that no node returned at the end' };
}

function limitsOf(scenario: Scenario, { sites, silent, limits }: ScenarioProber): string[] {
  const outside = nodesOf(scenario).filter((node) => !sites.flat().includes(node));
  const unused = (['faults', 'script'] as const).filter((field) => (scenario[field]?.length ?? 0) > 0);
  const lists = {
    'Not used from the scenario': unused,
    'Never partitioned': outside,
    'Without clients, because they answer nothing even without faults': silent,
  };
  return [
    ...Object.entries(lists).flatMap(([title, names]) => (names.length > 0 ? `${title}: ${names.join(', ')}.` : [])),
    ...limits.values(),
  ];
}
