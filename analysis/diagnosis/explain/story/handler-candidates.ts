import { getOrInsert } from '../../../../base/maps.js';
import { valueAt } from '../../../../engine/trace/changes.js';
import { mostRelevant, type Finding, type StepFinding } from '../data-flow/backward-search.js';
import { withSource } from '../data-flow/call-site.js';
import { effectOfSend, type Lead } from '../data-flow/dependencies.js';
import { behaviourFact, effectFact, writeFact, type Fact } from '../data-flow/fact.js';
import type { RecordedStep } from '../data-flow/recorded-steps.js';
import { replyInputs } from '../data-flow/reply-inputs.js';
import type { StepHistory } from '../data-flow/step-history.js';
import type { Symptoms } from '../data-flow/symptoms.js';
import { fingerprint, type RunFacts } from '../data-flow/watched-call.js';
import { countOf, withCount } from '../fewer-links.js';
import { linkOf, type ChainLink } from '../narrator.js';
import type { Candidate, Candidates, Witness } from '../record/run-record.js';
import { companionsOf } from './companions.js';
import { effectsInWords } from './effects-in-words.js';
import { missedLink, stepLink } from './finding-in-words.js';
import { contentsMatter, leafRanker, type LeafRanker } from './leaf-ranker.js';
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
/** The most relevant causes are shown even if the rules have filled the story. A stall has its steady state too. */
const RELEVANT_MAX = { safety: 7, liveness: 3 };
/** A minimized run needs each of its few random losses. More than these are background noise. */
const LOSSES_MAX = 3;
const DROP_WEIGHT = 0.4;
/** A step that has also written the value of the faulty reply shows that write first. */
const INPUT_WEIGHT = 0.6;
const REPETITIONS_MIN = 3;
/** A value that the violation's message does not name weighs at most this much. */
const UNNAMED_WEIGHT_MAX = 0.6;
const NAMED_STEPS_MAX = 2;

/** Selects and describes the steps and the missing messages that matter to a failure of handlers. */
export class HandlerCandidates implements Candidates {
  private readonly history: StepHistory;
  private readonly leads: readonly Lead[];
  private readonly named: readonly RecordedStep[];
  private readonly ranked: readonly Finding[];
  private readonly prominent: readonly Finding[];
  private readonly routine: ReadonlyMap<RecordedStep, ChainLink>;
  private readonly essentialCount: number;
  private readonly findings = new Map<RecordedStep, StepFinding>();
  private readonly senders = new Map<Finding, StepFinding | undefined>();
  private readonly rankers = new Map<StepFinding, LeafRanker>();
  private readonly links = new Map<Finding, ChainLink>();
  /** The finding whose code the link of an event shows. */
  private readonly described = new Map<number, StepFinding>();

  /**
   * @param witnesses the events that prove the facts
   * @param required the further events that the rules of a story ask for
   * @param isBackground true for an event that needs no line, unless a rule asks for it
   */
  constructor(
    private readonly traced: TracedFailure,
    private readonly witnesses: readonly Witness[],
    private readonly required: readonly Witness[],
    private readonly isBackground: (event: number) => boolean = () => false,
  ) {
    const { symptoms, history, runFacts } = traced;
    this.history = history;
    this.named = namedSteps(symptoms);
    const inputs = symptoms.faultyReply === undefined ? [] : replyInputs(symptoms.faultyReply, history, runFacts);
    const proving = witnesses.filter(({ isRepeated }) => isRepeated !== true);
    const evident = [
      ...symptoms.visible,
      ...this.named,
      ...proving.flatMap(({ event }) => history.stepAt(event.id) ?? []),
    ];
    const first = new Set([...evident, ...inputs.map(({ step }) => step)]);
    const ofInputs = inputs.map((fact) => ({ fact, weight: INPUT_WEIGHT }));
    this.leads = [...leadsOf(proving, traced), ...[...traced.leads, ...ofInputs].sort((a, b) => b.weight - a.weight)];
    this.ranked = mostRelevant(this.leads, symptoms, history, FINDINGS_MAX, [...first]);
    this.essentialCount = first.size + RELEVANT_MAX[symptoms.isLiveness ? 'liveness' : 'safety'];
    this.prominent = this.ranked.slice(0, Math.max(PROMINENT_MAX, first.size));
    // The start of a system is rare in a short run, and so ranks high, but it is routine all the same.
    const startUpEnd = history.steps.find((step) => step.title.startsWith('onRequest.'))?.event.id ?? 0;
    const eventful = new Set([
      ...evident,
      ...required.flatMap(({ event }) => history.stepAt(event.id) ?? []),
      ...stepsAmong(this.prominent).filter(({ event }) => event.id >= startUpEnd),
    ]);
    this.routine = routineLinks(stepsAmong(this.ranked), eventful, history);
  }

  get all(): Candidate[] {
    const { history, witnesses, isBackground } = this;
    const { symptoms, last } = this.traced;
    const isTold = (finding: Finding): boolean => {
      const { id } = 'step' in finding ? finding.step.event : finding.missed.send;
      return witnesses.some(({ event }) => event.id === id) || !isBackground(id);
    };
    const ranked = this.ranked.map((finding) => ('step' in finding ? this.findingOf(finding.step) : finding));
    const losses = new StoryFaults(history.trace, last).strayLosses().map((send): Finding => ({ missed: { send } }));
    const essential = new Set([
      ...ranked.slice(0, this.essentialCount).filter(isTold),
      ...(losses.length <= LOSSES_MAX ? losses.filter(isTold) : []),
      ...[...witnesses.filter(({ isRepeated }) => isRepeated), ...this.required].flatMap((one) => this.witnessed(one)),
    ]);
    // A full story omits the last candidates. If something never happens, a step that does nothing may be the reason.
    const isIdle = (finding: Finding): boolean => !symptoms.isLiveness && changesNothing(finding, history);
    const byEffect = ranked.filter(isTold).sort((a, b) => Number(isIdle(a)) - Number(isIdle(b)));
    const inOrder = [...new Set([...essential, ...byEffect])];
    return inOrder.map((finding, i) => ({
      isEssential: essential.has(finding),
      describe: () => {
        const companions = companionsOf(finding, inOrder.slice(0, i), ranked, history).filter(isTold);
        return [finding, ...companions].flatMap((member) => this.withSenders(member)).map((one) => this.describe(one));
      },
    }));
  }

  /** Returns the lines of the other receivers of a broadcast, if they have done the same as this one. */
  parallelTo(link: ChainLink): ChainLink[] {
    const { history } = this;
    const finding = this.described.get(link.event);
    if (finding === undefined || link.message === undefined || link.events !== undefined) return [];
    const { step, facts } = finding;
    const summaryOf = (receiver: RecordedStep): string => {
      const own = facts.map((fact) => ({ ...fact, step: receiver }));
      const effects = effectsInWords(receiver, own, history, Infinity);
      return [history.isDisturbed(receiver) && receiver.event.id, fingerprint(receiver.args[0]), effects].join();
    };
    const others = history
      .caused(history.trace.event(step.event.cause).cause, 'send')
      .flatMap(({ id }) => history.stepAt(history.caused(id, 'deliver')[0]?.id ?? 0) ?? [])
      .filter((other) => other !== step && other.event.id <= this.traced.last)
      .filter((other) => history.behaviourOf(other) === history.behaviourOf(step))
      .filter((other) => summaryOf(other) === summaryOf(step));
    for (const { event } of others) getOrInsert(this.described, event.id, () => finding);
    return others.map(({ event, node }) => linkOf({ ...link, event: event.id, time: event.time, at: [node.id] }));
  }

  locate(link: ChainLink): ChainLink {
    const finding = link.at.length === 0 ? undefined : this.described.get(link.event);
    return finding === undefined ? link : withSource(link, finding.facts, this.traced.runFacts);
  }

  private witnessed({ event }: Witness): Finding[] {
    const step = this.history.stepAt(event.id);
    if (step !== undefined) return [this.findingOf(step)];
    return event.kind === 'send' ? [{ missed: { send: event } }] : [];
  }

  /** @param reason the fact that the step contributes if no data leads to it */
  private findingOf(step: RecordedStep, reason: Fact = behaviourFact(step)): StepFinding {
    return getOrInsert(this.findings, step, () => {
      const traced = this.leads.flatMap((lead) => ('fact' in lead && lead.fact.step === step ? lead.fact : []));
      const replies = this.required.flatMap(({ event, reply }) => (event.id === step.event.id && reply ? reply : []));
      const facts = [...traced, ...replies.map((reply) => effectOfSend(step, reply))];
      return { step, facts: facts.length > 0 ? facts : [reason] };
    });
  }

  /** The third rule of a story: a message whose contents matter comes with the step that sent it. */
  private withSenders(finding: Finding): Finding[] {
    const sender = getOrInsert(this.senders, finding, () => this.senderOf(finding));
    return [finding, ...(sender === undefined ? [] : this.withSenders(sender))];
  }

  private senderOf(finding: Finding): StepFinding | undefined {
    if ('missed' in finding || finding.step.event.kind !== 'deliver' || this.routine.has(finding.step))
      return undefined;
    const { history } = this;
    const { step } = finding;
    const send = history.trace.event(step.event.cause);
    const sender = history.stepAt(send.cause);
    if (sender === undefined || !contentsMatter(step, this.rankerOf(finding))) return undefined;
    return this.findingOf(sender, effectOfSend(sender, send));
  }

  private rankerOf(finding: StepFinding): LeafRanker {
    return getOrInsert(this.rankers, finding, () => leafRanker(finding.step, finding.facts, this.traced.runFacts));
  }

  private describe(finding: Finding): ChainLink {
    const { history } = this;
    const { symptoms } = this.traced;
    return getOrInsert(this.links, finding, () => {
      if ('missed' in finding) return missedLink(finding.missed, history);
      const { step } = finding;
      const summary = this.routine.get(step);
      if (summary !== undefined) {
        const end = history.stepAt(summary.event)!;
        this.described.set(summary.event, { step: end, facts: [behaviourFact(end)] });
        return summary;
      }
      this.described.set(step.event.id, finding);
      const mayWrap = stepsAmong(this.prominent).includes(step);
      const link = stepLink(finding, history, this.rankerOf(finding), mayWrap, this.named.includes(step));
      const isRepeated = this.witnesses.some((witness) => witness.isRepeated && witness.event.id === step.event.id);
      return symptoms.isLiveness ? withRepetitions(link, step, isRepeated, history) : link;
    });
  }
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

/**
 * In a liveness failure, the last of many like steps at a node, for messages of one sender, stands for all of them.
 *
 * @param isRepeated true if the step is the steady state's example of them, which need not be the last
 */
function withRepetitions(link: ChainLink, step: RecordedStep, isRepeated: boolean, history: StepHistory): ChainLink {
  const isAlike = (other: RecordedStep): boolean =>
    other.event.peer === step.event.peer && history.behaviourOf(other) === history.behaviourOf(step);
  // A node's first start is no restart.
  const alike = history.stepsOf(step.node.id).filter((other) => other.event.why !== 'first' && isAlike(other));
  const events = alike.map(({ event }) => event.id);
  if (countOf(events, history.trace) < REPETITIONS_MIN || (alike.at(-1) !== step && !isRepeated)) return link;
  return withCount(link, events, history.trace);
}
