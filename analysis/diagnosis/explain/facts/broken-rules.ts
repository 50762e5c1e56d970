import { formatSeconds } from '../../../../base/format-time.js';
import type { TraceEvent } from '../../../../engine/index.js';
import {
  electionRuleOf,
  VOTED_MARK,
  voteText,
  type BrokenRule,
  type ReportedVote,
} from '../../../../engine/programs/election-rules.js';
import type { LibrarySteps } from '../library/library-steps.js';
import type { RunRecord } from '../record/run-record.js';
import { isRequest } from '../stall/behaviour.js';
import { factOfMisstep, withForgotten, type Misstep } from './missteps.js';
import type { ProvenFact } from './proven-fact.js';

/** These names only select the line to show. */
const TERM = /term|epoch|ballot|view|round/i;
const VOTE = /vote/i;
const ERASING_STEPS_MAX = 3;
/** If a term falls after a wait for the disk or for a lock, any of the node's latest steps may have begun that change. */
const RACING_STEPS_MAX = 3;

type Occurrence = Pick<BrokenRule, 'kind' | 'node' | 'event'>;

/** Finds the two steps behind a falling term or a second vote, also if that was only a warning before the failure. */
export function brokenRules(record: RunRecord): ProvenFact[] {
  const { log } = record;
  if (log === undefined) return [];
  return occurrencesIn(record)
    .flatMap((broken) => (broken.kind === 'term' ? fallingTerm(broken, log) : secondVote(broken, log)))
    .map((misstep) => factOfMisstep(misstep, record));
}

function occurrencesIn({ failed: { violations, result }, last }: RunRecord): Occurrence[] {
  const { property, node } = violations[0]!;
  const kind = electionRuleOf({ name: property });
  const violated = kind === undefined || node === undefined ? [] : [{ kind, node, event: last }];
  return [...violated, ...(result.brokenRules ?? []).filter(({ event }) => event <= last).toReversed()];
}

function fallingTerm({ node, event }: Occurrence, log: LibrarySteps): Misstep[] {
  const steps = [...log.trace.events(['start', 'deliver', 'timer', 'connection'])].filter(
    (step) => step.node === node && step.id <= event && typeof step.role?.term === 'number',
  );
  const termOf = (step: TraceEvent | undefined): number => Number(step?.role?.term);
  const [fall, rise] = steps.filter((step, i) => termOf(step) !== termOf(steps[i - 1])).toReversed();
  if (fall === undefined || rise === undefined || termOf(fall) > termOf(rise)) return [];
  const evidence = `and falls from term ${termOf(rise)} to term ${termOf(fall)}`;
  const isDelayed = log.ownerOf(fall.id).id !== fall.id;
  const earlier = isDelayed ? log.all.filter((step) => step.node === node && step.id < fall.id) : [];
  return [{ step: fall, evidence, witnesses: [rise, ...earlier.slice(-RACING_STEPS_MAX)], mentions: TERM }];
}

function secondVote({ node, event }: Occurrence, log: LibrarySteps): Misstep[] {
  const votes = [...log.trace.events(['mark'])]
    .filter((mark) => mark.name === VOTED_MARK && mark.node === node && mark.cause <= event)
    .map(({ cause, time, body }) => {
      const { term, candidate } = (body ?? {}) as ReportedVote;
      return { step: log.ownerOf(cause), time, term: voteText(term), candidate: voteText(candidate) };
    });
  const second = votes.at(-1);
  const first = votes.findLast(({ term, candidate }) => term === second?.term && candidate !== second.candidate);
  if (first === undefined || second === undefined) return [];
  const earlier = `its vote for ${first.candidate} at ${formatSeconds(first.time)}`;
  const evidence = `and gives ${second.candidate} its vote in term ${second.term}, despite ${earlier}`;
  const witnesses = [first.step, ...messagesBetween(first.step, second.step, log)];
  return withForgotten(first.step, { step: second.step, evidence, witnesses, mentions: VOTE }, log);
}

/** Returns the first message of each type between two steps of a node, because any of them may have erased its vote. */
function messagesBetween(first: TraceEvent, second: TraceEvent, log: LibrarySteps): TraceEvent[] {
  const between = log.all.filter(({ node, id }) => node === first.node && id > first.id && id < second.id);
  const deliveries = between.filter((step) => step.kind === 'deliver' && !isRequest(step));
  return Array.from(Map.groupBy(deliveries, ({ name }) => name).values(), ([step]) => step!).slice(
    0,
    ERASING_STEPS_MAX,
  );
}
