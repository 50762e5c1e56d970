import { isWipe, kindOf } from '../../../../engine/faults/fault.js';
import { faultNoteOf } from '../../../../engine/faults/fault-note.js';
import { listed, sentences, subject } from '../../../../protocols/parts/narration.js';
import { blockedLinksInWords, messageActionText, sidesInWords } from '../../../diagnosis/explain/partition-in-words.js';
import type { TraceEvent } from '../../../../engine/index.js';
import type { CaptionDraft } from './caption.js';
import { activeAt, type FaultBand } from '../faults.js';
import { doomedMessagesText, lostCopiesText } from './loss-captions.js';
import type { RunModel } from '../run-model.js';
import { describeEvent } from '../../../diagnosis/event-in-words.js';
import { DOWN_AT_START } from '../../../../engine/protocol/given-state.js';
import { isStepOfScript } from '../original-run.js';

/** Describes a crash, halt, pause or restart. Nodes to which the same thing happens at once share one caption. */
export function lifecycleCaption(model: RunModel, at: number): CaptionDraft | null {
  const event = model.events[at]!;
  const { kind, why } = event;
  if (why === DOWN_AT_START || (kind === 'start' && (why === 'first' || why === 'twin'))) return null;
  if (kind === 'halt' || (kind === 'start' && why !== 'restart'))
    return fault(describeEvent(event), [event.node ?? '']);
  if (together(model, at, 1).length > 0) return null;
  const alike = [...together(model, at, -1).toReversed(), event];
  const nodes = alike.map(({ node }) => node ?? '');
  if (kind === 'resume') return fault(`${subject(nodes, 'wakes', 'wake')} up, unaware of the pause`, nodes);
  if (kind === 'start') return { ...fault(subject(nodes, 'restarts', 'restart'), nodes), isRestart: true };
  const title = leaderTitle(model, nodes, at);
  if (kind === 'pause') return fault(`${title}${subject(nodes, 'freezes', 'freeze')}`, nodes);
  const wiped = nodes.filter((_, i) => wipesDisk(model, alike[i]!));
  const loss = lossText(wiped, nodes);
  const doomed = nodes.length === 1 ? doomedMessagesText(model, nodes[0]!, at) : null;
  return fault(sentences(`${title}${subject(nodes, 'crashes', 'crash')}${loss}`, doomed), nodes);
}

function lossText(wiped: readonly string[], crashed: readonly string[]): string {
  if (wiped.length === 0) return '';
  return wiped.length === crashed.length
    ? ', losing everything on disk'
    : `, and ${subject(wiped, 'loses', 'lose')} everything on disk`;
}

/** Returns a prefix such as `The primary ` for a single node that leads, and otherwise an empty string. */
function leaderTitle({ states, roles }: RunModel, nodes: readonly string[], at: number): string {
  const role = nodes.length === 1 ? states.at(at).get(nodes[0]!)?.role : undefined;
  return role && roles.get(role.name)?.leads === true ? `The ${role.name} ` : '';
}

function wipesDisk({ events, positionOf }: RunModel, crash: TraceEvent): boolean {
  const cause = events[positionOf(crash.cause) ?? -1];
  const action = cause?.kind === 'fault' ? faultNoteOf(cause).action : undefined;
  return action !== undefined && isWipe(action);
}

const STATUS_KINDS: ReadonlySet<string> = new Set(['start', 'crash', 'halt', 'pause', 'resume']);

/**
 * Returns the later (1) or earlier (-1) events that have the same kind and time as this one. An event that is undone in
 * between does not count: if n1 crashes and restarts before n2 crashes, only n2 is down in the picture.
 */
function together({ events }: RunModel, at: number, direction: 1 | -1): TraceEvent[] {
  const { kind, time, why, node } = events[at]!;
  const alike: TraceEvent[] = [];
  const changed = new Set([node]);
  for (let next = at + direction; events[next]?.time === time; next += direction) {
    const other = events[next]!;
    if (!STATUS_KINDS.has(other.kind)) continue;
    if (direction === 1 && other.node === node) break;
    if (other.kind === kind && other.why === why && !changed.has(other.node)) alike.push(other);
    changed.add(other.node);
  }
  return alike;
}

/** Describes the beginning or the end of a fault, unless `lifecycleCaption` describes its effect. */
export function faultCaption(model: RunModel, at: number): CaptionDraft | null {
  const event = model.events[at]!;
  if (event.name === 'skipped') return null;
  const isEnd = event.name === 'end';
  const band = model.faults.find(({ beginsAt, endsAt }) => (isEnd ? endsAt : beginsAt) === at);
  if (band === undefined || isStepOfScript(model.record, band)) return null;
  const { action, manual, says, nodes } = band;
  const onMessage = messageActionText(band);
  if (onMessage !== undefined) {
    const isDrop = band.manualKind === 'lose';
    const copies = isDrop ? lostCopiesText(model, at + 1) : null;
    return {
      ...fault(sentences(`The ${onMessage}`, copies), nodes),
      repeated: sentences(`Another ${onMessage}`, copies),
    };
  }
  if (action?.do !== 'partition' && action?.do !== 'heal') {
    const caption = action && kindOf(action).caption;
    if (caption === null) return null;
    const text = manual?.replace(/^the /, 'The ') ?? (isEnd ? `A fault ends: ${says}` : says);
    return fault(caption?.(action!, { nodes, isEnd, listed }) ?? text, nodes);
  }
  const [smallest] = band.groups.toSorted((a, b) => a.length - b.length);
  if (!isEnd && smallest !== undefined) return fault(partitionText(model, band), smallest);
  const remains = activeAt(model.faults, at).some(({ groups }) => groups.length > 0);
  return fault(remains ? 'One partition heals, but another remains' : 'The network heals', []);
}

function partitionText({ nodes }: RunModel, { action, groups, says }: FaultBand): string {
  const members = groups.flat();
  if (action?.do !== 'partition' || !('groups' in action.shape)) return `Some links fail: ${says}`;
  if (new Set(members).size < members.length)
    return `Some links fail: ${sidesInWords(groups) === null ? `the partition cuts ${blockedLinksInWords(groups)}` : says}`;
  const [smallest = [], ...others] = groups.toSorted((a, b) => a.length - b.length);
  if (others.length > 1) return `The network splits into ${groups.length} groups: ${groups.map(listed).join('; ')}`;
  const isRest = others[0]!.length > 4 && nodes.every((node) => members.includes(node));
  return `The network splits: ${subject(smallest, 'is', 'are')} cut off from ${isRest ? 'the rest' : listed(others[0]!)}`;
}

function fault(text: string, nodes: readonly string[]): CaptionDraft {
  return { kind: 'fault', text, nodes };
}
