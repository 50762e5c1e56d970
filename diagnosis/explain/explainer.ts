import { groupBy } from '../../collections/maps.js';
import { contrasts } from './facts/contrast.js';
import { exceptions } from './facts/exception.js';
import { lostCommands } from './facts/lost-command.js';
import { lostValues } from './facts/lost-value.js';
import { missingMessages } from './facts/missing-message.js';
import { missteps } from './facts/missteps.js';
import { outdatedMessages } from './facts/outdated-message.js';
import { hangs, interruptedWrites, preemptions, races } from './facts/program-rules.js';
import type { FactFinder, Witness } from './facts/proven-fact.js';
import { repeatedMessages } from './facts/repeated-message.js';
import { stallGuards } from './facts/stall-guard.js';
import { unconfirmedReplies } from './facts/unconfirmed-reply.js';
import { withFirstTime } from './fewer-links.js';
import { linkOf, type ChainLink } from './narrator.js';
import type { RunRecord } from './record/run-record.js';
import { SUSPECTS_MAX, type Suspect } from './suspect.js';

/** The contribution of a kind of node to an explanation. */
export interface Recording {
  readonly record: RunRecord;
  /** Lines that merely ran in the most relevant steps. */
  readonly guesses: readonly Suspect[];
  /** Describes the witnesses and the other steps that matter, in time order. */
  readonly tell: (witnesses: readonly Witness[]) => readonly ChainLink[];
}

export interface KeyFindings {
  readonly keySteps: readonly ChainLink[];
  readonly suspects: readonly Suspect[];
}

/** The kinds of fact, in the order of their suspects. */
const FINDERS: readonly FactFinder[] = [
  exceptions,
  hangs,
  races,
  interruptedWrites,
  preemptions,
  missteps,
  lostCommands,
  unconfirmedReplies,
  repeatedMessages,
  lostValues,
  outdatedMessages,
  contrasts,
  stallGuards,
  missingMessages,
];

/** Finds the facts in a recorded failure, and tells them as key steps and suspects. Guesses fill the list of suspects. */
export function explainRecording({ record, guesses, tell }: Recording): KeyFindings {
  const facts = FINDERS.flatMap((find) => find(record));
  const lines = [...facts.flatMap(({ suspect }) => suspect ?? []), ...guesses];
  const ranked = lines.toSorted((a, b) => Number(a.isWeak === true) - Number(b.isWeak === true));
  const byLine = groupBy(ranked, ({ file, line }) => `${file}:${line}`);
  const suspects = Array.from(byLine.values(), ([first]) => first!).slice(0, SUSPECTS_MAX);
  // Further facts about the same line, or beyond the last suspect, would crowd out the story.
  const told = facts.filter(
    ({ suspect }) => suspect === undefined || suspect.isWeak === true || suspects.includes(suspect),
  );
  const witnesses = told.flatMap((fact) => fact.witnesses);
  return { keySteps: tell(witnesses).map((link) => withFirstTime(withNote(link, witnesses), record.trace)), suspects };
}

function withNote(link: ChainLink, witnesses: readonly Witness[]): ChainLink {
  const note = witnesses.find((witness) => witness.event.id === link.event && witness.note !== undefined)?.note;
  return note === undefined ? link : linkOf({ ...link, did: `${link.did}, ${note}` });
}
