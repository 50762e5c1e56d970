import { groupBy } from '../../collections/maps.js';
import { isInTestHarness } from '../../engine/programs/test-properties.js';
import { brokenInvariants } from './facts/broken-invariant.js';
import { contrasts } from './facts/contrast.js';
import { countedNodes } from './facts/counted-nodes.js';
import { exceptions } from './facts/exception.js';
import { lostCommands } from './facts/lost-command.js';
import { lostUpdates } from './facts/lost-update.js';
import { lostValues } from './facts/lost-value.js';
import { missingMessages } from './facts/missing-message.js';
import { missteps } from './facts/missteps.js';
import { outdatedMessages } from './facts/outdated-message.js';
import { hangs, interruptedWrites, preemptions, races, stuckGoroutines } from './facts/program-rules.js';
import { occasionOf, suspectAt, type FactFinder } from './facts/proven-fact.js';
import { repeatedMessages } from './facts/repeated-message.js';
import { stallGuards } from './facts/stall-guard.js';
import { unconfirmedReplies } from './facts/unconfirmed-reply.js';
import { unreadFields } from './facts/unread-field.js';
import type { ChainLink } from './narrator.js';
import { otherRunsOf, type CampaignFailure } from './record/other-runs.js';
import type { Recording, RunRecord } from './record/run-record.js';
import { tellKeySteps } from './story/key-steps.js';
import { SUSPECTS_MAX, type Suspect } from './suspect.js';

export interface KeyFindings {
  readonly keySteps: readonly ChainLink[];
  readonly suspects: readonly Suspect[];
}

/** The kinds of fact, in the order of their suspects. */
const FINDERS: readonly FactFinder[] = [
  exceptions,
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
  lostValues,
  outdatedMessages,
  unreadFields,
  contrasts,
  brokenInvariants,
  stallGuards,
  missingMessages,
];

/**
 * Finds the facts in a recorded failure, and tells them as key steps and suspects. Guesses fill the list of suspects.
 *
 * @param origin the source of the runs to contrast the failure with. Without it, no other seeds run.
 */
export function explainRecording(
  { record: own, summary }: Recording,
  origin: CampaignFailure | undefined,
): KeyFindings {
  if (own === undefined) return { keySteps: summary ?? [], suspects: [] };
  const record = { ...own, otherRuns: origin && otherRunsOf(origin, own) };
  const facts = FINDERS.flatMap((find) => find(record));
  const lines = [...facts.flatMap(({ suspect }) => suspect ?? []), ...guesses(record)];
  const ranked = lines.toSorted((a, b) => Number(a.isWeak === true) - Number(b.isWeak === true));
  const byLine = groupBy(ranked, ({ file, line }) => `${file}:${line}`);
  const suspects = Array.from(byLine.values(), ([first]) => first!).slice(0, SUSPECTS_MAX);
  // Further facts about the same line, or beyond the last suspect, would crowd out the story.
  const told = facts.filter(
    ({ suspect }) => suspect === undefined || suspect.isWeak === true || suspects.includes(suspect),
  );
  const witnesses = told.flatMap((fact) => fact.witnesses);
  return { keySteps: summary ?? tellKeySteps(record, witnesses), suspects };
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
