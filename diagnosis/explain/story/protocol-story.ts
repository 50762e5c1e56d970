import { formatSeconds } from '../../../engine/time.js';
import { mostRelevant, type Finding } from '../data-flow/backward-search.js';
import type { Lead } from '../data-flow/dependencies.js';
import { behaviourFact, writeFact, type Fact } from '../data-flow/fact.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import type { StepHistory } from '../data-flow/step-history.js';
import type { Symptoms } from '../data-flow/symptoms.js';
import type { RunFacts } from '../data-flow/watched-call.js';
import type { Witness } from '../facts/proven-fact.js';
import { countOf, mergeParallel } from '../fewer-links.js';
import { linkOf, type ChainLink } from '../narrator.js';
import { LINE_LENGTH, missedLink, stepLink } from './finding-in-words.js';
import { routineLinks } from './routine-links.js';
import { StoryFaults } from './story-faults.js';

/** The results of the backward search for a failure of handlers. */
export interface TracedFailure {
  readonly symptoms: Symptoms;
  readonly leads: readonly Lead[];
  readonly history: StepHistory;
  readonly runFacts: RunFacts;
}

/** A story has this many lines, of which its faults take at most `FAULT_LINES_MAX`. Further faults make it longer. */
const LINES_MAX = 14;
const FAULT_LINES_MAX = 2;
const FINDINGS_MAX = 30;
/** The best findings may take two lines each. */
const PROMINENT_MAX = 5;
/** A minimized run needs each of its few random losses. More than these are background noise. */
const LOSSES_MAX = 3;
const DROP_WEIGHT = 0.4;
const REPETITIONS_MIN = 3;

/**
 * Tells a failure of handlers in time order: its faults, and the steps and missing messages that matter most.
 *
 * @param last the id of the last event that can have caused the failure
 * @param withSource adds the position of a step's code to its link
 */
export function protocolStory(
  traced: TracedFailure,
  witnesses: readonly Witness[],
  last: number,
  withSource: (link: ChainLink, facts: readonly Fact[]) => ChainLink,
): ChainLink[] {
  const { symptoms, leads, history, runFacts } = traced;
  const faults = new StoryFaults(history.trace, last);
  const required = [...symptoms.visible, ...witnesses.flatMap(({ event }) => history.stepAt(event.id) ?? [])];
  const ranked = mostRelevant([...leadsOf(witnesses, traced), ...leads], symptoms, history, FINDINGS_MAX, required);
  const prominent = ranked.slice(0, Math.max(PROMINENT_MAX, new Set(required).size));
  // The start of a system is rare in a short run, and so ranks high, but it is routine all the same.
  const startUpEnd = history.steps.find((step) => step.title.startsWith('onRequest.'))?.event.id ?? 0;
  const eventful = new Set([...required, ...stepsAmong(prominent).filter(({ event }) => event.id >= startUpEnd)]);
  const routine = routineLinks(stepsAmong(ranked), eventful, history);
  const losses = faults.strayLosses().map((send): Finding => ({ missed: { send, paths: [] } }));
  const describe = (finding: Finding): ChainLink => {
    if ('missed' in finding) return missedLink(finding.missed, history);
    const { step, facts } = finding;
    const link =
      routine.get(step) ?? withSource(stepLink(finding, history, runFacts, prominent.includes(finding)), facts);
    return symptoms.isLiveness && !routine.has(step) ? withRepetitions(link, step, history) : link;
  };
  const links = new Map<number, ChainLink>();
  const needed = new Set([...prominent, ...(losses.length <= LOSSES_MAX ? losses : [])]);
  const linesMax = LINES_MAX - Math.min(faults.count, FAULT_LINES_MAX);
  for (const finding of new Set([...needed, ...ranked])) {
    if (!needed.has(finding) && linesOf(links.values()) >= linesMax) break;
    const added = [finding, ...firstTransmission(finding, ranked, history)].map(describe);
    const news = added.filter(({ event }) => !links.has(event));
    if (needed.has(finding) || linesOf([...links.values(), ...news]) <= linesMax)
      for (const link of news) links.set(link.event, link);
  }
  const steps = [...links.values()];
  return mergeParallel([...steps, ...faults.links(steps)].sort((a, b) => a.event - b.event));
}

/** Makes the story show the writes that the facts are about, and the dropped messages that no data leads to. */
function leadsOf(witnesses: readonly Witness[], { history, leads }: TracedFailure): Lead[] {
  return witnesses.flatMap(({ event, path }): Lead[] => {
    if (event.kind === 'drop') {
      const isTraced = leads.some((lead) => 'missed' in lead && lead.missed.send.id === event.cause);
      return isTraced ? [] : [{ missed: { send: history.trace.event(event.cause), paths: [] }, weight: DROP_WEIGHT }];
    }
    const step = history.stepAt(event.id);
    return step && path ? [{ fact: writeFact({ step, paths: [path] }, event.id), weight: 1 }] : [];
  });
}

function stepsAmong(findings: readonly Finding[]): RecordedStep[] {
  return findings.flatMap((finding) => ('step' in finding ? finding.step : []));
}

function linesOf(links: Iterable<ChainLink>): number {
  return [...links].reduce((lines, { says }) => lines + Math.ceil(says.length / LINE_LENGTH), 0);
}

function firstTransmission(finding: Finding, ranked: readonly Finding[], history: StepHistory): Finding[] {
  const step = 'step' in finding ? history.firstTransmission(finding.step) : undefined;
  if (step === undefined) return [];
  return [ranked.find((one) => 'step' in one && one.step === step) ?? { step, facts: [behaviourFact(step)] }];
}

/** In a liveness failure, the last of many like steps at a node, for messages of one sender, stands for all of them. */
function withRepetitions(link: ChainLink, step: RecordedStep, history: StepHistory): ChainLink {
  const isAlike = (other: RecordedStep): boolean =>
    other.event.peer === step.event.peer && history.behaviourOf(other) === history.behaviourOf(step);
  const alike = history.stepsOf(step.node.id).filter(isAlike);
  const events = alike.map(({ event }) => event.id);
  const count = countOf(events, history.trace);
  if (count < REPETITIONS_MIN || alike.at(-1) !== step) return link;
  return linkOf({ ...link, did: `${link.did} (×${count} since ${formatSeconds(alike[0]!.event.time)})`, events });
}
