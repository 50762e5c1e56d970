import { getOrInsert } from '../../../../base/maps.js';
import { plainEquals, toJson } from '../../../../engine/content/plain.js';
import type { Observation } from '../../../../engine/control/aftermath.js';
import { SteeredRun } from '../../../../engine/control/steered-run.js';
import type { SimulationConfig } from '../../../../engine/index.js';
import type { Scenario } from '../../../../harness/index.js';
import { FINDING_KINDS } from '../../../../harness/fields/finding-kinds.js';
import { WARNING_OF_FINDING } from '../check/finding.js';
import { firstRequestTime, startingAt, type SelfExperiment } from '../check/experiment.js';
import type { Finding, OutcomeVerdict } from '../check/finding.js';
import { judgeOutcome } from '../check/judge-outcome.js';
import { isSuccess } from '../../../../harness/reach/reply-status.js';
import { runSerially, spaced, undisturbed, type SerialRunner } from '../check/serial-runs.js';
import type { Stage } from './seed-order.js';
import { isScreenedRound, type SelfSubject } from './subjects.js';
import type { Reply } from '../../../../engine/clients/clients.js';
import { BATCH } from '../../../../analysis/search/fuzz/seed-index.js';

export interface Screening {
  /** The experiments that need a fresh start. */
  readonly suspects: readonly SelfExperiment[];
  /** The finding of the first suspect, which is the worst one. */
  readonly worst?: Finding | undefined;
  /** True if that finding is a violation, and screening has seen it again. */
  readonly isRepeated?: boolean | undefined;
  /** The others, with their verdicts. */
  readonly passed: ReadonlyMap<SelfExperiment, OutcomeVerdict>;
}

/** A cold cache or a periodic job can cause a finding once, so screening tries this many times to see it again. */
const REPEATS_TRIED_MAX = 4;

type ScreenedVerdict = OutcomeVerdict & Pick<Screening, 'isRepeated'>;

/** The verdicts depend only on the round, so they are the same whichever seed asks first. */
const screened = new WeakMap<SelfSubject, readonly ScreenedVerdict[]>();

/**
 * Makes the experiments of several subjects and their serial orders in one start, and restores the stored data between
 * them. The memory of the programs is not restored, so this only selects the experiments that are worth a fresh start.
 */
export function screen(scenario: Scenario, config: SimulationConfig, stage: Stage, subject: SelfSubject): Screening {
  const { round, subjects, from } = stage;
  const { experiments, laterFrom = Infinity } = subject;
  if (!subject.isScreened || scenario.faults?.length || !isScreenedRound(round))
    return { suspects: experiments, passed: new Map() };
  // Recorded states take turns, so the consecutive subjects of one state go to different workers.
  const batch = scenario.selfCheck!.focus === undefined ? BATCH : 1;
  const startOf = (position: number): number => Math.floor((from + position) / batch);
  const start = startOf(subjects.indexOf(subject));
  while (!screened.has(subject)) {
    const left = subjects.filter((one, i) => startOf(i) === start && one.isScreened && !screened.has(one));
    SteeredRun.open(undisturbed(config, `screen ${start}`), (run) =>
      screenInTurn(run, scenario, left, start === 0 && left[0] === subjects[0]),
    );
  }
  const verdicts = new Map(screened.get(subject)!.map((verdict, i) => [experiments[i]!, verdict]));
  const passed = new Map([...verdicts].filter(([, one]) => one.finding === undefined && one.isConclusive === true));
  const rankOf = (experiment: SelfExperiment): number => {
    const finding = verdicts.get(experiment)?.finding;
    return finding === undefined ? FINDING_KINDS.length : FINDING_KINDS.indexOf(finding.kind);
  };
  // Wrong data and errors show without the later requests, and removing them afterwards would take new serial runs.
  const trimmed = (one: SelfExperiment): SelfExperiment => ({
    ...one,
    script: one.script.filter(({ at }) => at < laterFrom),
  });
  const suspects = experiments.filter((one) => !passed.has(one)).sort((a, b) => rankOf(a) - rankOf(b));
  return {
    suspects: suspects.map((one) =>
      ['corrupted state', 'background race', 'error'].includes(FINDING_KINDS[rankOf(one)]!) ? trimmed(one) : one,
    ),
    passed,
    worst: verdicts.get(suspects[0]!)?.finding,
    isRepeated: verdicts.get(suspects[0]!)?.isRepeated,
  };
}

/**
 * Screens at least the first subject, and stops when memory shows, because an earlier subject may be the cause.
 * @param stopsAtFinding true for the first start, whose finding usually ends the campaign
 */
function screenInTurn(
  run: SteeredRun,
  scenario: Scenario,
  subjects: readonly SelfSubject[],
  stopsAtFinding: boolean,
): void {
  run.advanceTo(firstRequestTime(scenario));
  const restore = run.failure === null ? run.state.save() : () => false;
  for (const subject of subjects) {
    const verdicts = restore() ? screenSubject(run, scenario, subject) : null;
    if (verdicts !== null || subject === subjects[0]) screened.set(subject, verdicts ?? []);
    if (verdicts === null || (stopsAtFinding && verdicts.some(({ finding }) => finding))) return;
  }
}

/** Returns the verdicts of the first experiments, or null if restoring the stored data does not undo the requests. */
function screenSubject(run: SteeredRun, scenario: Scenario, subject: SelfSubject): ScreenedVerdict[] | null {
  const before = runSerially(run, spaced(subject.prefix));
  if (typeof before === 'string') return null;
  const restore = run.state.save();
  const serial = new Map<string, Observation | string>();
  const runner: SerialRunner = (plan, variant) =>
    getOrInsert(serial, JSON.stringify([toJson(plan as never), variant]), () =>
      restore() ? runSerially(run, plan) : 'not restored',
    );
  const { settle } = subject;
  const circumstances = { faultsFrom: Infinity, restarted: [], settle };
  const found: ScreenedVerdict[] = [];
  const seen: Reply[] = [];
  const play = (experiment: SelfExperiment): Observation | null => {
    if (!restore()) return null;
    const { script, faults } = startingAt(experiment, run.now);
    for (const operation of script) run.schedule(operation);
    for (const fault of faults) run.inject(fault);
    const replies = run.awaitReplies(Math.max(...script.map(({ at }) => at)));
    run.advanceTo(run.now + settle);
    if (run.failure !== null) return null;
    const state = run.state.read();
    // A rate limit stops all later writes.
    return plainEquals(state.tables as never, before.state.tables as never) ? null : { replies, state };
  };
  const attempt = (experiment: SelfExperiment, restored = runner): OutcomeVerdict | null => {
    const outcome = play(experiment);
    if (outcome === null) return null;
    if (found.length > 0) seen.push(...outcome.replies);
    return judgeOutcome(outcome, scenario.selfCheck!, { ...circumstances, runner: { restored } });
  };
  // A cache keeps what the run before has left. So a repetition and each of its serial runs follow the same requests.
  const repeat = (experiment: SelfExperiment): OutcomeVerdict | null => {
    const primer = spaced(experiment.script.map(({ at: _, ...step }) => step));
    const prime = (): boolean => restore() && typeof runSerially(run, primer) !== 'string' && restore();
    return prime() ? attempt(experiment, (plan) => (prime() ? runSerially(run, plan) : 'not restored')) : null;
  };
  for (const experiment of subject.experiments) {
    const verdict = withRepetition(attempt(experiment), () => repeat(experiment), found);
    if (verdict === null) return null;
    found.push(verdict);
    if (verdict.isRepeated && verdict.finding!.kind === FINDING_KINDS[0]) return found;
  }
  const orders = [...serial.values()].flatMap((one) => (typeof one === 'string' ? [] : [one.replies]));
  const hasWorked = (request: string): boolean => {
    const isOwn = ({ operation }: Reply): boolean => operation.request === request;
    const firsts = orders.flatMap((replies) => replies.slice(0, 1)).filter(isOwn);
    const laterOnes = [...seen, ...orders.flat()].filter(isOwn);
    return firsts.every(isSuccess) && laterOnes.some(isSuccess);
  };
  // After the first experiment, a cache may still say that an object has been deleted.
  return subject.succeeding.every(hasWorked) ? found : null;
}

/** Repeats an experiment if it has found a violation that the earlier experiments have not shown twice. */
function withRepetition(
  first: OutcomeVerdict | null,
  repeat: () => OutcomeVerdict | null,
  earlier: readonly ScreenedVerdict[],
): ScreenedVerdict | null {
  const finding = first?.finding;
  if (first === null || finding === undefined || finding.kind in WARNING_OF_FINDING) return first;
  let isRepeated = earlier.some((one) => one.isRepeated && one.finding!.name === finding.name);
  for (let tries = 0; !isRepeated && tries < REPEATS_TRIED_MAX; tries++) {
    const again = repeat();
    if (again === null) return null;
    isRepeated = again.finding?.name === finding.name;
  }
  return { ...first, isRepeated };
}
