import { setupEnd } from '../../../engine/config.js';
import type { Micros, TraceEvent, TraceLog } from '../../../engine/index.js';
import { partOfNode } from '../../../engine/parts/parts-of.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { formatSeconds } from '../../../engine/time.js';
import { faultNoteOf } from '../../../engine/trace/fault-note.js';
import type { RunOptions, Scenario, ScenarioRun } from '../../../harness/index.js';
import type { Repro } from '../../repro/repro.js';
import { runRepro } from '../../repro/run-repro.js';
import { outcomeOf } from '../../shrink/outcome.js';
import { explainRecording, type KeyFindings, type Recording } from '../explainer.js';
import type { Witness } from '../facts/proven-fact.js';
import { collapseRepeats, countIdentical, mergeParallel, withFirstTime } from '../fewer-links.js';
import { failingStep } from '../last-causes.js';
import { recordLibrary } from '../library/library-story.js';
import { linkOf, Narrator, WITH_STATES, type ChainLink } from '../narrator.js';
import { overloadSteps } from '../overload-steps.js';
import { stepReader } from '../record/run-record.js';
import { isCrashFault, StoryFaults } from '../story/story-faults.js';
import { isInTestHarness, type FailingRepro } from '../suspect.js';
import { CodePositions } from './code-positions.js';
import { withExceptionSource } from './exception-source.js';
import { guessedLines, type TracedPrograms } from './guessed-lines.js';
import { missingEffect } from './missing-effect.js';
import { operationStory } from './operation-story.js';
import { isRoutine, isSocketPacket, isTcpPacket } from './packet-in-words.js';
import { relevanceOf } from './relevance.js';
import { repeatedRequests } from './repeated-requests.js';
import { Statements } from './statements.js';
import { stuckStep } from './stuck-step.js';

const KEY_STEPS_MAX = 12;
/** The number of key steps that faults cannot take. */
const STEPS_MIN = 7;
/** The number of crashes, halts and restarts in a story. */
const STOPS_MAX = 8;
/** A run with at most this many noteworthy events is listed in full. A longer one is listed by relevance. */
const CHAIN_MAX = 60;

/** If a mark is missing, the causes of the unanswered mark are mostly routine, so those below this score are left out. */
const MISSING_SCORE_MIN = 0.86;

/**
 * How much a link adds to a story. It is multiplied by the event's relevance. A `confirmation` is a message that was
 * sent by a step that changed state, such as a vote.
 */
const INTEREST = { effect: 1, unusualMessage: 1, confirmation: 0.9, ownCode: 0.8, payload: 0.6, other: 0.3 } as const;

const COMPILED_SOURCE = /\.(go|rs)$/;
const FAULT_EVENTS = ['fault', 'crash', 'halt', 'start'] as const;
const OTHER_KINDS = ['deliver', 'timer', 'invoke', 'ok', 'fail', 'info', 'drop'] as const;
const OUTCOMES: ReadonlySet<string> = new Set(['ok', 'fail', 'info']);

interface Story extends KeyFindings {
  readonly events: number;
  readonly links: ChainLink[];
}

/**
 * Explains a failure of programs: the causal chain, and the key steps in it.
 *
 * @param scenario the scenario with the repro's plan applied
 */
export function programStory(
  scenario: Scenario,
  repro: Repro,
  options: Pick<RunOptions, 'host'>,
): Story & { readonly run: ScenarioRun } {
  const { host } = options;
  const early = new CodePositions();
  const run = runRepro(scenario, repro, { host: { ...host, ...early.host }, ...WITH_STATES });
  const observe = (last: number): CodePositions => {
    if (last <= early.last) return early;
    const late = new CodePositions(last);
    runRepro(scenario, repro, { host: { ...host, ...late.host }, trace: 'events', evidence: false });
    return late;
  };
  return { run, ...storyOf({ scenario, repro, failed: run, options }, observe) };
}

/** @param observe returns the positions in the code for the steps that lead up to an event */
function storyOf(failing: FailingRepro, observe: (last: number) => CodePositions): Story {
  const run = failing.failed;
  const trace = run.result.trace!;
  if (run.verdict !== 'violation') return { events: trace.length, links: [], keySteps: [], suspects: [] };
  const { last, unanswered } = endOfStory(run);
  const missing = unanswered === undefined ? undefined : missingEffect(run, unanswered);
  const start = startOfStory(run, last);
  const statements = new Statements(trace, start, last);
  const fixedScores = new Map([...(missing?.scores ?? []), ...statements.raceScores()]);
  const relevance = new Map([...relevanceOf(run, unanswered ?? last), ...fixedScores]);
  for (const [id, weight] of statements.weights()) relevance.set(id, Math.max(weight, relevance.get(id) ?? 0));
  const code = observe(Math.max(...(missing?.scores.keys() ?? [last])));
  const { positions, joinedReads } = code;
  const marking = new Set(Array.from(trace.events(['mark']), ({ cause }) => cause));
  const events = [...trace.events([...FAULT_EVENTS, ...OTHER_KINDS])].filter(
    (event) =>
      event.id <= last &&
      (event.id === last ||
        marking.has(event.id) ||
        fixedScores.has(event.id) ||
        isNoteworthy(event, trace, positions.has(event.id))),
  );
  const isFault = (id: number): boolean => FAULT_EVENTS.some((kind) => kind === trace.event(id).kind);
  const ids = events.map(({ id }) => id).filter((id) => events.length <= CHAIN_MAX || relevance.has(id) || isFault(id));
  const retries = repeatedRequests(trace, last);
  const retryNotes = retries.map(([first, id]) => [id, `retry of ${formatSeconds(trace.event(first).time)}`] as const);
  const narrator = new Narrator(trace, new Set(ids), {
    ownCode: new Set([...positions.keys(), last]),
    failingStep: last,
    notes: new Map([...retryNotes, ...(missing?.notes ?? [])]),
    joinedReads,
  });
  const described = ids.flatMap((id) => {
    const [link, source] = [narrator.describe(id), positions.get(id)];
    if (link === null) return [];
    return statements.annotate(withExceptionSource({ ...link, ...(source && { source }) }, run, positions), positions);
  });
  const merged = mergeParallel(countIdentical(described, trace));
  for (const scores of [relevance, fixedScores]) passToMerged(scores, described, merged);
  const links = collapseRepeats(merged, trace);
  const score = (link: ChainLink): number =>
    fixedScores.get(link.event) ??
    (link.time < start || statements.isUnrelated(link.event) || isInsideOtherPart(trace.event(link.event), run)
      ? 0
      : (relevance.get(link.event) ?? 0) * interestOf(link, trace, statements));
  // Every node starts at time 0, and most print a line when they do. That is neither a fault nor a step of the story.
  const isFirstStart = (id: number): boolean =>
    id !== last && trace.event(id).kind === 'start' && trace.event(id).time === 0;
  const scoreMin = missing?.notes.size ? MISSING_SCORE_MIN : 0;
  const steps = links
    .filter((link) => !isFault(link.event) && (fixedScores.has(link.event) || score(link) > scoreMin))
    .sort((a, b) => score(b) - score(a));
  const isStop = (id: number): boolean => isFault(id) && trace.event(id).kind !== 'fault' && !isFirstStart(id);
  const stops = links
    .filter(({ event }) => isStop(event))
    .sort((a, b) => (relevance.get(a.event) ?? 0) - (relevance.get(b.event) ?? 0))
    .slice(-STOPS_MAX);
  const traced = { ranked: steps, statements, code, last };
  const recording = recordPrograms(failing, traced, withFirstAttempts(steps, links, retries), stops);
  return { events: last, links: links.map((link) => withFirstTime(link, trace)), ...explainRecording(recording) };
}

/**
 * Completes the recording. Its story is that of a library, of a long run's failing operation, or of the ranked steps.
 * @param stops the crashes, halts and restarts
 */
function recordPrograms(
  failing: FailingRepro,
  traced: TracedPrograms,
  ranked: readonly ChainLink[],
  stops: readonly ChainLink[],
): Recording {
  const run = failing.failed;
  const trace = run.result.trace!;
  const { code, last, statements } = traced;
  // The probes that explain a library would see only the client of a compiled server.
  const isCompiled = [...code.positions.values()].some(({ file }) => COMPILED_SOURCE.test(file));
  const library = isCompiled ? undefined : recordLibrary(failing, last);
  const ofOperation = library ? undefined : operationStory(run);
  const events = [...trace.events(['start', 'deliver', 'timer'])].filter(({ id }) => id <= last);
  const steps = events.map(stepReader(trace));
  const lineOf = library?.lineOf ?? ((event: number) => code.positions.get(event)?.statement);
  const storyWith = (witnesses: readonly Witness[]): ChainLink[] => {
    if (library === undefined)
      return keyStepsAmong({ ranked: witnessesFirst(ranked, witnesses, trace) }, stops, run, last);
    // The line of a restart would be the adapter's.
    const bareStops = stops.map(({ source: _, ...stop }) => stop);
    return keyStepsAmong({ ranked: library.tell(witnesses), stepsMin: Infinity }, bareStops, run, last);
  };
  return {
    record: { ...failing, trace, last, steps, lineOf, code, statements, log: library?.log },
    // Among thousands of steps, a line is not suspect merely because it ran shortly before the failure.
    guesses: library?.guesses ?? (ofOperation && isCompiled ? [] : guessedLines(traced, trace)),
    tell: (witnesses) => overloadSteps(run) ?? ofOperation ?? storyWith(witnesses),
  };
}

function witnessesFirst(ranked: readonly ChainLink[], witnesses: readonly Witness[], trace: TraceLog): ChainLink[] {
  if (witnesses.length === 0) return [...ranked];
  const ids = new Set(witnesses.map(({ event }) => event.id));
  const narrator = new Narrator(trace, ids);
  return [...[...ids].flatMap((id) => narrator.describe(id) ?? []), ...ranked.filter(({ event }) => !ids.has(event))];
}

/** Returns the event in which the failure showed and, if something never happened, the last step that recorded a mark. */
function endOfStory(run: ScenarioRun): { readonly last: number; readonly unanswered?: number | undefined } {
  const { length } = run.result.trace!;
  if (outcomeOf(run).isLiveness) return { last: length, unanswered: lastMarkingStep(run) };
  return { last: failingStep(run) ?? lastMarkingStep(run) ?? length };
}

/** The clients' set-up phase is left out, unless the failure occurs in it. */
function startOfStory({ scenario, result }: ScenarioRun, last: number): Micros {
  const end = setupEnd(scenario);
  return result.trace!.event(last).time > end ? end : 0;
}

/** Ranks the first attempt of a request right after its retry. */
function withFirstAttempts(
  ranked: readonly ChainLink[],
  all: readonly ChainLink[],
  retries: readonly (readonly [number, number])[],
): ChainLink[] {
  const firstOf = new Map(retries.map(([first, retry]) => [retry, all.find(({ event }) => event === first)]));
  return [...new Set(ranked.flatMap((link) => [link, firstOf.get(link.event) ?? link]))];
}

interface Candidates {
  /** The steps, with the most important first. */
  readonly ranked: readonly ChainLink[];
  readonly stepsMin?: number;
}

/** @param stops the crashes, halts and restarts */
function keyStepsAmong(
  { ranked, stepsMin = STEPS_MIN }: Candidates,
  stops: readonly ChainLink[],
  run: ScenarioRun,
  last: number,
): ChainLink[] {
  const trace = run.result.trace!;
  const faults = new StoryFaults(trace, last, (note) => !isCrashFault(note));
  const stuck = stuckStep(run);
  // The line of an operation's outcome repeats its invocation.
  const isBareInvocation = ({ event, did, at }: ChainLink): boolean =>
    trace.event(event).kind === 'invoke' &&
    !did.includes('; ') &&
    ranked.some((one) => one.event > event && one.at[0] === at[0] && OUTCOMES.has(trace.event(one.event).kind));
  const others = ranked.filter((link) => link.event !== stuck[0]?.event && !isBareInvocation(link));
  const steps = [...stuck, ...others].slice(0, Math.max(stepsMin, KEY_STEPS_MAX - faults.count - stops.length));
  return [...stops, ...faults.links(steps), ...steps].sort((a, b) => a.event - b.event);
}

/** A merged link has the id of its last event. This gives it the highest score among all of its events. */
function passToMerged(scores: Map<number, number>, links: readonly ChainLink[], merged: readonly ChainLink[]): void {
  const kept = new Set(merged.map(({ event }) => event));
  for (const [i, { event }] of links.entries()) {
    if (kept.has(event) || !scores.has(event)) continue;
    const next = links[i + 1]!.event;
    scores.set(next, Math.max(scores.get(event)!, scores.get(next) ?? 0));
  }
}

/** A property that is checked after the run reports only the time of the last mark in its counterexample. */
function lastMarkingStep({ result, violations }: ScenarioRun): number | undefined {
  return [...result.trace!.events(['mark'])].findLast(({ time }) => time === violations[0]!.time)?.cause;
}

/** Leaves out the handshakes and retransmissions of TCP, unless the program's own code reacted to them. */
function isNoteworthy(event: TraceEvent, trace: TraceLog, ranOwnCode: boolean): boolean {
  const { kind, cause, why, output, changes = [] } = event;
  if (kind === 'fault') return !isCrashFault(faultNoteOf(event));
  if (kind !== 'deliver' && kind !== 'drop') return true;
  const sent = trace.event(cause);
  if (kind === 'drop') return why === 'lost' || !isTcpPacket(sent.body);
  return (
    !isSocketPacket(sent.body) ||
    'data' in (sent.body as object) ||
    ranOwnCode ||
    output !== undefined ||
    changes.length > 0
  );
}

/** True for the internal steps of a part that runs a protocol, such as Raft's replication, unless that part is at fault. */
function isInsideOtherPart({ node, name = '' }: TraceEvent, { scenario, violations }: ScenarioRun): boolean {
  const part = partOfNode(scenario.protocol, node ?? '');
  if (part === undefined || nodeKindOf(part.protocol).explainedBy === 'causes' || /^(request|reply):/.test(name))
    return false;
  return violations[0]!.part !== part.name;
}

function interestOf(link: ChainLink, trace: TraceLog, statements: Statements): number {
  const isSilent = trace.event(link.event).output === undefined;
  if (link.source !== undefined && isInTestHarness(link.source) && isSilent) return INTEREST.other;
  const { event, message, did } = link;
  const { kind, name, body } = trace.event(event);
  // Opening a file is only a step on the way to reading or writing it.
  const isOpening = name === 'io' && typeof body === 'string' && body.includes(' (open)');
  if ((kind === 'invoke' || isOpening) && !did.includes('; ')) return INTEREST.other;
  if (kind === 'timer' && !did.includes('; '))
    return name === 'io' || name === 'preempted' ? INTEREST.ownCode : INTEREST.other;
  if (message === undefined || did !== '' || statements.has(event)) return INTEREST.effect;
  return interestOfMessage({ ...link, message }, trace, statements);
}

/** Rates the delivery of a message that had no visible effect. */
function interestOfMessage(
  { event, message, source, says }: ChainLink & Required<Pick<ChainLink, 'message'>>,
  trace: TraceLog,
  statements: Statements,
): number {
  const { name, node, cause } = trace.event(event);
  const isLateOrRepeated = says.endsWith('in flight') || says.endsWith('duplicate');
  if (message.isLost === true || isLateOrRepeated) return INTEREST.unusualMessage;
  // The operation's result, or the statement's, already says what was received.
  if (/^c\d+$/.test(node!) || statements.isKnownReply(event)) return INTEREST.other;
  const sent = trace.event(cause);
  if (source !== undefined && !isRoutine(sent)) return INTEREST.ownCode;
  if (message.says === name || isRoutine(sent)) return INTEREST.other;
  return sent.cause > 0 && trace.event(sent.cause).changes?.length ? INTEREST.confirmation : INTEREST.payload;
}
