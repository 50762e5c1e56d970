import { formatSeconds } from '../../../../base/format-time.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { mostRelevant, type Finding } from '../data-flow/backward-search.js';
import { withSource } from '../data-flow/call-site.js';
import type { Lead } from '../data-flow/dependencies.js';
import { behaviourFact, effectFact, writeFact } from '../data-flow/fact.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import { replyInputs } from '../data-flow/reply-inputs.js';
import type { StepHistory } from '../data-flow/step-history.js';
import type { Symptoms } from '../data-flow/symptoms.js';
import type { RunFacts } from '../data-flow/watched-call.js';
import { countOf } from '../fewer-links.js';
import { linkOf, type ChainLink } from '../narrator.js';
import type { Candidate, Witness } from '../record/run-record.js';
import { companionsOf, racingWrites } from './companions.js';
import { missedLink, stepLink } from './finding-in-words.js';
import { routineLinks } from './routine-links.js';
import { StoryFaults } from './story-faults.js';

/** The results of the backward search for a failure of handlers. */
export interface TracedFailure {
  readonly symptoms: Symptoms;
  readonly leads: readonly Lead[];
  readonly history: StepHistory;
  readonly runFacts: RunFacts;
  /** The id of the last event that can have caused the failure. */
  readonly last: number;
}

const FINDINGS_MAX = 30;
/** The best findings may take two lines each. */
const PROMINENT_MAX = 5;
/** A minimized run needs each of its few random losses. More than these are background noise. */
const LOSSES_MAX = 3;
const DROP_WEIGHT = 0.4;
/** A step that has also written the value of the faulty reply shows that write first. */
const INPUT_WEIGHT = 0.6;
const REPETITIONS_MIN = 3;
/** A value that the violation's message does not name weighs at most this much. */
const UNNAMED_WEIGHT_MAX = 0.6;
const NAMED_STEPS_MAX = 2;

/** Returns the steps and the missing messages that matter most to a failure of handlers. */
export function handlerCandidates(traced: TracedFailure, witnesses: readonly Witness[]): Candidate[] {
  const { symptoms, leads, history, runFacts, last } = traced;
  const named = namedSteps(symptoms);
  const inputs = symptoms.faultyReply === undefined ? [] : replyInputs(symptoms.faultyReply, history, runFacts);
  const evident = [...symptoms.visible, ...named, ...witnesses.flatMap(({ event }) => history.stepAt(event.id) ?? [])];
  const racing = symptoms.isLiveness ? [] : racingWrites(symptoms.visible, history);
  const required = [...evident, ...[...inputs, ...racing].map(({ step }) => step)];
  const ofInputs = [...inputs, ...racing].map((fact) => ({ fact, weight: INPUT_WEIGHT }));
  const byWeight = [...leads, ...ofInputs].sort((a, b) => b.weight - a.weight);
  const ranked = mostRelevant([...leadsOf(witnesses, traced), ...byWeight], symptoms, history, FINDINGS_MAX, required);
  const prominent = ranked.slice(0, Math.max(PROMINENT_MAX, new Set(required).size));
  // The start of a system is rare in a short run, and so ranks high, but it is routine all the same.
  const startUpEnd = history.steps.find((step) => step.title.startsWith('onRequest.'))?.event.id ?? 0;
  const eventful = new Set([...evident, ...stepsAmong(prominent).filter(({ event }) => event.id >= startUpEnd)]);
  const routine = routineLinks(stepsAmong(ranked), eventful, history);
  const losses = new StoryFaults(history.trace, last).strayLosses().map((send): Finding => ({ missed: { send } }));
  const describe = (finding: Finding): ChainLink => {
    if ('missed' in finding) return missedLink(finding.missed, history);
    const { step, facts } = finding;
    const summary = routine.get(step);
    if (summary !== undefined) return withSource(summary, [behaviourFact(history.stepAt(summary.event)!)], runFacts);
    const bare = stepLink(finding, history, runFacts, prominent.includes(finding), named.includes(step));
    const link = withSource(bare, facts, runFacts);
    return symptoms.isLiveness ? withRepetitions(link, step, history) : link;
  };
  const essential = new Set([...prominent, ...(losses.length <= LOSSES_MAX ? losses : [])]);
  // A full story omits the last candidates. If something never happens, a step that does nothing may be the reason.
  const isIdle = (finding: Finding): boolean => !symptoms.isLiveness && changesNothing(finding, history);
  const byEffect = ranked.toSorted((a, b) => Number(isIdle(a)) - Number(isIdle(b)));
  const inOrder = [...new Set([...essential, ...byEffect])];
  return inOrder.map((finding, i) => ({
    isEssential: essential.has(finding),
    describe: () => [finding, ...companionsOf(finding, inOrder.slice(0, i), ranked, history)].map(describe),
  }));
}

/**
 * Returns the earlier steps that a violation refers to, one for each node. In "n5 is missing entry 2, which n1
 * committed", that is the commit of n1, however routine it was at the time.
 */
function namedSteps({ leads, visible, isLiveness }: Symptoms): RecordedStep[] {
  if (isLiveness) return [];
  const steps = leads
    .filter(({ weight }) => weight > UNNAMED_WEIGHT_MAX)
    .sort((a, b) => b.weight - a.weight)
    .flatMap((lead) => ('fact' in lead && !visible.includes(lead.fact.step) ? lead.fact.step : []));
  return Array.from(Map.groupBy(steps, ({ node }) => node.id).values(), ([best]) => best!).slice(0, NAMED_STEPS_MAX);
}

/** Makes the story show the writes that the facts are about, and the dropped messages that no data leads to. */
function leadsOf(witnesses: readonly Witness[], { history, leads }: TracedFailure): Lead[] {
  return witnesses.flatMap(({ event, path, reply }): Lead[] => {
    if (event.kind === 'drop') {
      const isTraced = leads.some((lead) => 'missed' in lead && lead.missed.send.id === event.cause);
      return isTraced ? [] : [{ missed: { send: history.trace.event(event.cause) }, weight: DROP_WEIGHT }];
    }
    const step = history.stepAt(event.id);
    if (step === undefined) return [];
    const facts = [
      ...(path ? [writeFact({ step, paths: [path] }, event.id)] : []),
      ...(reply ? [effectFact(step, 'reply', undefined, String(valueAt(reply.body, ['ref'])))] : []),
    ];
    return facts.map((fact) => ({ fact, weight: 1 }));
  });
}

/** A message counts as a change, because a step that confirms a value without storing it may be the faulty one. */
function changesNothing(finding: Finding, history: StepHistory): boolean {
  if ('missed' in finding) return false;
  const { step } = finding;
  return history.changedBy(step).length === 0 && history.caused(step.event.id, 'send').length === 0;
}

function stepsAmong(findings: readonly Finding[]): RecordedStep[] {
  return findings.flatMap((finding) => ('step' in finding ? finding.step : []));
}

/** In a liveness failure, the last of many like steps at a node, for messages of one sender, stands for all of them. */
function withRepetitions(link: ChainLink, step: RecordedStep, history: StepHistory): ChainLink {
  const isAlike = (other: RecordedStep): boolean =>
    other.event.peer === step.event.peer && history.behaviourOf(other) === history.behaviourOf(step);
  // A node's first start is no restart.
  const alike = history.stepsOf(step.node.id).filter((other) => other.event.why !== 'first' && isAlike(other));
  const events = alike.map(({ event }) => event.id);
  const count = countOf(events, history.trace);
  if (count < REPETITIONS_MIN || alike.at(-1) !== step) return link;
  return linkOf({ ...link, did: `${link.did} (×${count} since ${formatSeconds(alike[0]!.event.time)})`, events });
}
