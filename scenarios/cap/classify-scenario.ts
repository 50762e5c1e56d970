import type { HostServices } from '../../engine/index.js';
import { formatDuration } from '../../engine/time.js';
import { editAdvice } from '../../harness/wording/edit-advice.js';
import { nameList } from '../../harness/wording/name-list.js';
import { nodesOf } from '../../harness/schema/nodes-of.js';
import type { Scenario } from '../../harness/schema/scenario.js';
import { isTotal, percentAnswered } from './availability.js';
import { measureSubject, type CapReport, type CutReport } from './cap.js';
import { BOUND, BOUNDS } from './cap-run.js';
import { classAt, classOf, type CapClass, type Observed } from './classify.js';
import { isComplete } from './cuts.js';
import { lostAdditions, totalLosses } from './losses.js';
import { pacelcOf } from './pacelc.js';
import type { CanFail } from './safety.js';
import { ScenarioProber } from './scenario-prober.js';
import { PartitionedSites, type ScenarioSubject } from './scenario-subject.js';
import type { CapTerms, CutRun } from './subject.js';
import { subjectOf } from './subject-of.js';

const HARD_ADVICE = '; write $unique values, or raise clients.keys to 3';

type Costs = Pick<CapReport, 'pacelc' | 'losses' | 'lossesBy'>;

interface FoundClass {
  readonly class: CapClass;
  readonly notes: readonly string[];
}

const UNDECIDED: FoundClass = { class: 'undecided', notes: [] };

const NO_COSTS: Costs = {
  pacelc: { class: 'undecided', readSlope: 0, writeSlope: 0, medians: [], refuted: false },
  losses: null,
  lossesBy: 'only a store has writes to lose',
};

/**
 * Measures a scenario as `measureCap` measures a built-in store. The scenario was not written for this purpose, so
 * the class is `undecided` unless the runs support it.
 *
 * @throws UsageError if the scenario has no safety property or no service, or serves nothing even without faults
 */
export function classifyScenario(
  scenario: Scenario,
  seeds: readonly string[],
  host: HostServices,
  canFail: CanFail,
): CapReport {
  const subject = subjectOf(scenario, seeds[0]!, host, canFail);
  const { terms, problems, noFault } = subject;
  const partitioned = new PartitionedSites(subject);
  const cuts = partitioned.possibleCuts(seeds).map((cut) => measureSubject(partitioned, cut, seeds).report);
  const runs = partitioned.allRuns;
  const { pacelc, ...losses } = subject instanceof ScenarioProber ? costsOf(subject, runs, seeds) : NO_COSTS;
  const isRefutedByCut = cuts.some(({ verdict }) => verdict === 'refuted');
  const isRefutedWithoutCut = pacelc.refuted || subject.baseline.check(false).verdict === 'violation';
  const refuted = isRefutedByCut || isRefutedWithoutCut;
  // A broken invariant casts no doubt on a counterexample, but a node that has died distorts the availability.
  const isSound = refuted && !problems.distortsService;
  const doubts = problems.all.length === 0 || isSound ? availabilityDoubts(runs, subject) : problems.all;
  const blindness = refuted ? undefined : subject.blindness();
  if (blindness !== undefined) doubts.push(blindness);
  if (!refuted && cuts.some(({ verdict }) => verdict === 'undecided'))
    doubts.push(`a history was too hard to check${editAdvice(scenario, HARD_ADVICE)}`);
  const elseClass = isRefutedWithoutCut ? 'neither' : blindness === undefined ? 'C' : 'undecided';
  const found = doubts.length > 0 ? UNDECIDED : classUnder(cuts, terms, refuted);
  return {
    ...terms,
    store: scenario.name,
    configuration: `${subject.sites.length} sites`,
    class: found.class,
    pacelc: { ...pacelc, class: pacelc.class === 'C' ? elseClass : pacelc.class, refuted: isRefutedWithoutCut },
    noFault,
    cuts,
    ...losses,
    seeds,
    runs: runs.length,
    nodes: subject.called,
    notes: [
      ...doubts.map((doubt) => `Undecided: ${doubt}.`),
      ...(isRefutedWithoutCut ? faultFreeViolationNotes(terms, isRefutedByCut) : []),
      ...found.notes,
      ...(isSound ? problems.all.map((problem) => `Also, ${problem}.`) : []),
      ...limitsOf(scenario, subject),
    ],
  };
}

function faultFreeViolationNotes({ kind }: CapTerms, isRefutedByCut: boolean): string[] {
  if (!isRefutedByCut) return ['The property was violated only in a run without a partition.'];
  // The report on a store describes its runs without faults under PACELC.
  return kind === 'store' ? [] : ['The property is also violated without any fault.'];
}

/**
 * A store that rejects one request in twenty whatever the network does has not chosen consistency over availability.
 * Unanswered requests therefore count only if some node falls clearly below the level without faults.
 */
function availabilityDoubts(runs: readonly CutRun[], { terms, noFault, called }: ScenarioSubject): string[] {
  const isStore = terms.kind === 'store';
  const byNode = runs.flatMap((run) => called.map((node, i) => ({ node, ...run.served([i], BOUND) })));
  for (const kind of isStore ? (['reads', 'writes'] as const) : (['writes'] as const)) {
    // A late partition finds some requests of a one-shot protocol already answered.
    const unasked = isStore ? byNode.find((one) => one[kind].asked === 0) : undefined;
    const asked = byNode.map((one) => one[kind]).filter((one) => one.asked > 0);
    const threshold = isTotal(noFault[kind]) ? 0.9 : noFault[kind].ok / 2;
    // Once reads are unavailable, the class does not depend on writes.
    if (asked.some(({ ok }) => ok < threshold)) return [];
    if (!asked.every(isTotal))
      return [
        `some ${isStore ? kind : 'requests'} were not answered, but the partitions may not be the cause: without faults, ${percentAnswered(noFault[kind])}% were answered`,
      ];
    if (unasked !== undefined) return [`${unasked.node} got no ${kind} during a partition`];
  }
  return [];
}

/**
 * One leader on each side presumes two separate sides, so only complete splits decide whether an election is always served.
 * In a bridge, a node may defer to a neighbour whose leader it cannot reach.
 */
function classUnder(cuts: readonly CutReport[], { kind }: CapTerms, refuted: boolean): FoundClass {
  const hasReads = kind === 'store';
  const observedIn = (some: readonly CutReport[]): Observed[] => some.map(({ all }) => ({ all, refuted }));
  const deciding = observedIn(kind === 'no data' ? cuts.filter(isComplete) : cuts);
  const name = classOf(deciding, hasReads);
  const notes = name === 'depends on the bound' ? [boundsNote(deciding, hasReads)] : [];
  if (name === classOf(observedIn(cuts), hasReads)) return { class: name, notes };
  const unserved = cuts.filter((cut) => !isComplete(cut) && !isTotal(cut.all[0]!.writes)).map(({ cut }) => `"${cut}"`);
  const note = `The class covers only complete splits. If some messages still cross, as in ${nameList(unserved, 'or')}, some nodes are not served.`;
  return { class: name, notes: [...notes, note] };
}

function boundsNote(observed: readonly Observed[], hasReads: boolean): string {
  const classes = BOUNDS.map((bound, i) => {
    const condition = i === 0 ? 'if an answer must come within' : 'within';
    return `"${classAt(observed, i, hasReads)}" ${condition} ${formatDuration(bound)}`;
  });
  return `The class is ${nameList(classes, 'and')}.`;
}

function costsOf(store: ScenarioProber, runs: readonly CutRun[], seeds: readonly string[]): Costs {
  const { model } = store.check;
  const pacelc = pacelcOf(store, seeds);
  const counted = runs.flatMap(({ probes }) => (model && lostAdditions(probes, model)) ?? []);
  if (counted.length < runs.length)
    return { pacelc, losses: null, lossesBy: 'not every write is a single addition to a list or a set' };
  return { pacelc, losses: totalLosses(counted), lossesBy: 'additions that no node returned at the end' };
}

function limitsOf(scenario: Scenario, { terms, sites, silent, unused, problems }: ScenarioSubject): string[] {
  const outside = nodesOf(scenario).filter((node) => !sites.flat().includes(node));
  const silentTitle =
    terms.kind === 'store'
      ? 'Without clients, because they answer nothing'
      : 'Not measured, because they are not served';
  const lists = {
    'Not used from the scenario': unused.filter((field) => (scenario[field]?.length ?? 0) > 0),
    'Never partitioned': outside,
    [`${silentTitle} even without faults`]: silent,
  };
  return [
    ...Object.entries(lists).flatMap(([title, names]) => (names.length > 0 ? `${title}: ${names.join(', ')}.` : [])),
    ...problems.limits.values(),
  ];
}
