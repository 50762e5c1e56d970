import { counted } from '../../../../checkers/values.js';
import { isTwin } from '../../../../engine/layout/twin-names.js';
import type { RecordedViolation } from '../../../../engine/index.js';
import { sentences, subject } from '../../../../protocols/parts/narration.js';
import type { CaptionDraft } from './caption.js';
import { impossibleStateCaption } from './given-state-captions.js';
import { historyCaption } from './history-caption.js';
import { lossText, lostCommitsIn } from '../lost-commits.js';
import { byzantineAt, narratedConclusion } from './narration-input.js';
import { attempt, narrationOf, perRun } from '../protocol-views.js';
import type { RunModel } from '../run-model.js';

const LOST_COMMIT = 'strict/lost-commit';
const ASSUMES_HONESTY = 'This protocol guarantees nothing unless all nodes are honest';

const violationsOf = perRun((model) => model.record.footer.violations.map((one) => [one, model.placeOf(one)] as const));

/**
 * Returns the caption of the first violation at a position, or of the last event, which always states the result.
 *
 * @param stopped the nodes whose crash or pause the same caption reports
 */
export function resultCaption(model: RunModel, at: number, stopped: readonly string[] = []): CaptionDraft | null {
  const violations = violationsOf(model);
  const own = violations.find(([, position]) => position === at);
  if (own !== undefined) return violationCaption(model, ...own);
  if (at < model.events.length - 1) return null;
  if (violations[0] === undefined) return { kind: 'conclusion', text: conclusionOf(model, stopped), nodes: [] };
  if (hasContinued(model, violations[0][1]))
    return { kind: 'conclusion', text: aftermathOf(model, violations[0][0]), nodes: [] };
  return { ...violationCaption(model, ...violations[0], at), isDecisive: false };
}

/** True if the run has gone on after an invariant was violated at this position. */
function hasContinued({ events, timeOf }: RunModel, at: number): boolean {
  return events[at]?.kind === 'violation' && timeOf(at) < timeOf(events.length - 1);
}

/** A conclusion may rely on the protocol's guarantees, so it applies only if the property is not one of them. */
function aftermathOf(model: RunModel, { property }: RecordedViolation): string {
  const { conclusion, violations = {}, lessons = {} } = narrationOf(model, model.nodes[0] ?? '');
  const isKnown = Object.hasOwn({ ...violations, ...lessons }, property) && model.record.header.bug === undefined;
  const own = isKnown ? attempt(() => narratedConclusion(model, conclusion)) : undefined;
  const facts = finalFacts(model).join(', and ');
  const state = own ?? (facts === '' ? 'The run ends' : `In the end, ${facts}`);
  return sentences(faultyNodes(model, model.events.length - 1), state, `“${property}” was violated earlier`);
}

function conclusionOf(model: RunModel, stopped: readonly string[]): string {
  const { record, nodes } = model;
  if (lostCommitsIn(model).length > 0) return lossText(lostCommitsIn(model));
  const [warning] = record.footer.warnings ?? [];
  if (warning !== undefined) return `The run ends with no violation, but ${warning}`;
  const images = model.states.at(model.events.length - 1);
  const isPaused = [...images.values()].some(({ status }) => status === 'paused');
  const areHonest = byzantineAt(model, Infinity).length === 0;
  const isOk = record.footer.verdict === 'ok';
  const faulty = faultyNodes(model, model.events.length - 1, stopped);
  const verdict = isOk ? 'The run ends with no violation found' : 'The run ends undecided';
  const { conclusion, toleratesByzantine = false } = narrationOf(model, nodes[0] ?? '');
  if (!areHonest && !toleratesByzantine && conclusion !== undefined) return sentences(faulty, ASSUMES_HONESTY, verdict);
  // A conclusion may state a guarantee that a planted bug has removed.
  if (record.header.bug === undefined) {
    // A user's conclusion takes a paused node for a running one, and a Byzantine node for an honest one.
    if (record.narration?.conclusion !== undefined && !isPaused && areHonest) return record.narration.conclusion;
    const own = attempt(() => narratedConclusion(model, conclusion));
    if (own !== undefined) return sentences(faulty, own, isOk ? null : 'The checks are undecided');
  }
  const facts = finalFacts(model);
  return sentences(faulty, facts.length === 0 ? verdict : `${verdict}: ${facts.join(', and ')}`);
}

/** Names the leader, if there is exactly one, and counts the completed requests. */
function finalFacts({ states, events, operations, roles, nodes, parts }: RunModel): string[] {
  const images = states.at(events.length - 1);
  const leaders = (parts.length > 0 ? [] : nodes).flatMap((node) => {
    const { status, role } = images.get(node)!;
    return status === 'up' && role !== null && roles.get(role.name)?.leads === true
      ? `${node} is the ${role.name}`
      : [];
  });
  const completed = operations.filter(({ outcome }) => outcome === 'ok').length;
  return [
    ...(leaders.length === 1 ? leaders : []),
    ...(operations.length > 0 ? [`clients completed ${completed} of ${counted(operations.length, 'request')}`] : []),
  ];
}

/** Names the nodes that are Byzantine, down or paused at a position. It omits a status that only `stopped` nodes have. */
function faultyNodes(model: RunModel, at: number, stopped: readonly string[] = []): string | null {
  const having = (status: string): string[] => {
    const nodes = model.nodes.filter((node) => !isTwin(node) && model.states.at(at).get(node)!.status === status);
    return nodes.every((node) => stopped.includes(node)) ? [] : nodes;
  };
  const groups = { Byzantine: byzantineAt(model, at), down: having('down'), paused: having('paused') };
  const clauses = Object.entries(groups).flatMap(([status, some]) => {
    return some.length === 0 ? [] : `${subject(some, 'is', 'are')} ${status}`;
  });
  return clauses.join('; ') || null;
}

/** @param shownAt the position of the caption, which is later than `at` if the end of the run repeats it */
function violationCaption(model: RunModel, violation: RecordedViolation, at: number, shownAt = at): CaptionDraft {
  const { property, message, node } = violation;
  const draft = (text: string): CaptionDraft => ({
    kind: 'violation',
    text: sentences(text, lessonOf(model, violation, at) ?? null),
    isDecisive: true,
    nodes: node === undefined ? [] : [node],
  });
  // The messages of these three checks are written for the author of the scenario, and are too long for a caption.
  if (property === 'progress')
    return draft(sentences('No request succeeds in time, which violates “progress”', faultyNodes(model, at)));
  const lost = lostCommitsIn(model).filter(({ lostAt }) => lostAt <= shownAt);
  if (property === LOST_COMMIT && lost.length > 0) return draft(lossText(lost));
  const [stuck] = model.record.about?.unrecovered ?? [];
  if (property === 'recovery' && stuck !== undefined)
    return draft(`The system does not recover in time. The trouble starts at ${stuck.part}`);
  if (model.record.header.state !== undefined && violation.time === 0 && !message.startsWith('not '))
    return { ...draft(''), ...impossibleStateCaption(model) };
  if (!message.startsWith('not ')) {
    const { violations = {} } = narrationOf(model, node ?? '');
    const plain = Object.hasOwn(violations, property) ? violations[property] : undefined;
    const detail = attempt(() => narratedConclusion(model, plain, node, at)) ?? message.replace(`${property}: `, '');
    return draft(`The property “${property}” ${detail.startsWith('does not') ? detail : `is violated: ${detail}`}`);
  }
  const { text, note } = historyCaption(model, violation);
  return { ...draft(text), ...(note !== undefined && { note }) };
}

function lessonOf(model: RunModel, { property, node }: RecordedViolation, at: number): string | undefined {
  const { lessons = {}, conclusion, toleratesByzantine = false } = narrationOf(model, node ?? '');
  if (byzantineAt(model, at).length > 0 && !toleratesByzantine) return conclusion && ASSUMES_HONESTY;
  // With a planted bug, the violation says nothing about the protocol itself.
  if (!Object.hasOwn(lessons, property) || model.record.header.bug !== undefined) return undefined;
  const lesson = lessons[property];
  return typeof lesson === 'function' ? attempt(() => narratedConclusion(model, lesson, node, at)) : lesson;
}
