import { isInTestHarness } from '../../../engine/programs/test-properties.js';
import { isAboutService } from '../../../harness/check/liveness.js';
import { brokenRules } from './facts/broken-rules.js';
import { countedNodes } from './facts/counted-nodes.js';
import { exceptions } from './facts/exception.js';
import { lostCommands } from './facts/lost-command.js';
import { lostUpdates } from './facts/lost-update.js';
import { lostValues } from './facts/lost-value.js';
import { lostWrites } from './facts/lost-write.js';
import { membershipChanges } from './facts/membership-changes.js';
import { missingMessages } from './facts/missing-message.js';
import { missteps } from './facts/missteps.js';
import { outdatedMessages } from './facts/outdated-message.js';
import { hangs, interruptedWrites, preemptions, races, stuckGoroutines } from './facts/program-rules.js';
import { occasionOf } from '../event-in-words.js';
import { suspectAt, type FactFinder, type ProvenFact } from './facts/proven-fact.js';
import { repeatedMessages } from './facts/repeated-message.js';
import { repeatedSteps, steadyFacts, steadyPeriodOf } from './facts/steady-state.js';
import { unconfirmedReplies } from './facts/unconfirmed-reply.js';
import { unreadFields } from './facts/unread-field.js';
import type { ChainLink } from './narrator.js';
import type { Recording, RunRecord } from './record/run-record.js';
import type { SteadyState } from './stall/steady-fact.js';
import type { SteadyPeriod } from './stall/steady-period.js';
import { tellKeySteps } from './story/key-steps.js';
import { SUSPECTS_MAX, type Suspect } from './suspect.js';

export interface KeyFindings {
  readonly steadyState?: SteadyState;
  readonly keySteps: readonly ChainLink[];
  readonly suspects: readonly Suspect[];
}

/**
 * The kinds of fact, in the order of their suspects. A kind that the benchmark `explanations` finds right in less than
 * three quarters of its validation and held-out reports gives only guesses.
 */
const FINDERS: readonly FactFinder[] = [
  exceptions,
  brokenRules,
  countedNodes,
  hangs,
  races,
  interruptedWrites,
  stuckGoroutines,
  preemptions,
  lostUpdates,
  missteps,
  lostCommands,
  unconfirmedReplies,
  repeatedMessages,
  lostWrites,
  lostValues,
  guessing(outdatedMessages),
  guessing(unreadFields),
  missingMessages,
  membershipChanges,
];
/** Nothing is missing in a stall but service, so a value that has gone is most likely a compacted log. */
const OF_LOST_VALUES: ReadonlySet<FactFinder> = new Set([lostUpdates, lostCommands, lostWrites, lostValues]);
/** These facts name the very line at which a node has stopped, and so come before those of a steady state. */
const OF_STOPPED_CODE: ReadonlySet<FactFinder> = new Set([exceptions, hangs, stuckGoroutines]);

/** Finds the facts in a recorded failure, and tells them as key steps and suspects. Guesses fill the list of suspects. */
export function explainRecording({ record, summary }: Recording): KeyFindings {
  if (record === undefined) return { keySteps: summary ?? [], suspects: [] };
  const period = summary === undefined ? steadyPeriodOf(record) : undefined;
  const facts = factsOf(record, period);
  const lines = [...facts.flatMap(({ suspect }) => suspect ?? []), ...guesses(record)];
  const ranked = lines.toSorted((a, b) => Number(a.isWeak === true) - Number(b.isWeak === true));
  const byLine = Map.groupBy(ranked, ({ file, line }) => `${file}:${line}`);
  const suspects = Array.from(byLine.values(), ([first]) => first!).slice(0, SUSPECTS_MAX);
  // Further facts about the same line, or beyond the last suspect, would crowd out the story.
  const told = facts.filter(
    ({ suspect, witnesses, steady }) =>
      suspect === undefined ||
      steady !== undefined ||
      suspects.includes(suspect) ||
      witnesses.some(({ stage }) => stage),
  );
  const witnesses = told.flatMap((fact) => fact.witnesses);
  const steady = facts.flatMap((fact) => fact.steady ?? []);
  // A system that has finished its work has no timers either, so that alone explains only an outage.
  const isTelling = steady.some(({ aspect }) => aspect !== 'no timer' || lacksService(record));
  if (period === undefined || !isTelling) return { keySteps: summary ?? tellKeySteps(record, witnesses), suspects };
  const steadyState = { from: period.from, to: period.to, facts: steady };
  witnesses.push(...steady.flatMap((fact) => repeatedSteps(fact, period)));
  // A property may be about any of the steps that repeat, so only an outage leaves out the healthy ones.
  if (!lacksService(record)) return { steadyState, keySteps: tellKeySteps(record, witnesses), suspects };
  const blockedAt = steady.find(({ aspect }) => aspect === 'since')?.time ?? period.onset;
  const keySteps = tellKeySteps(record, witnesses, (event) => period.isBackground(event, blockedAt));
  return { steadyState, keySteps, suspects };
}

function lacksService({ failed }: RunRecord): boolean {
  return isAboutService(failed.violations[0]!.property);
}

function factsOf(record: RunRecord, period: SteadyPeriod | undefined): ProvenFact[] {
  const finders = FINDERS.filter((find) => !lacksService(record) || !OF_LOST_VALUES.has(find));
  if (period === undefined) return finders.flatMap((find) => find(record));
  const found = (isOfStoppedCode: boolean): ProvenFact[] =>
    finders.filter((find) => OF_STOPPED_CODE.has(find) === isOfStoppedCode).flatMap((find) => find(record));
  const steady = steadyFacts(period);
  const isBlocked = lacksService(record) && steady.some((fact) => fact.steady?.aspect === 'because');
  return [...found(true), ...steady, ...(isBlocked ? found(false).map(asUntoldGuess) : found(false))];
}

/** Any storm has outdated and repeated messages, so they say little once something is known to block. */
function asUntoldGuess(fact: ProvenFact): ProvenFact {
  return fact.suspect === undefined ? fact : { ...asGuess(fact), witnesses: [] };
}

/** Returns a finder whose facts still shape the key steps, but whose lines only `--full` prints. */
function guessing(find: FactFinder): FactFinder {
  return (record) => find(record).map(asGuess);
}

function asGuess(fact: ProvenFact): ProvenFact {
  return { ...fact, suspect: fact.suspect && { ...fact.suspect, isWeak: true } };
}

/** Returns the lines that merely ran in the most relevant steps, except for those of tests. */
function guesses(record: RunRecord): Suspect[] {
  const lines: Suspect[] = [];
  for (const [{ event }, [writes]] of record.causes) {
    const line = suspectAt(record, event, `runs when ${occasionOf(event)}`, writes && { writes });
    if (line !== undefined && !isInTestHarness(line)) lines.push({ ...line, isWeak: true });
    if (lines.length === SUSPECTS_MAX) break;
  }
  return lines;
}
