import type { Role, RunRecord, Violation } from '../../engine/index.js';
import type { PageRecord } from '../embed/embed-run.js';
import type { RoleStyle } from './role-style.js';
import { describeEvent, describeViolation } from './sentences.js';

export type StoryKind = 'published' | 'fault' | 'role' | 'mark' | 'violation';

export interface StoryItem {
  readonly kind: StoryKind;
  /** Position of its event. */
  readonly at: number;
  readonly text: string;
  readonly node: string | null;
  /** How many alike followed each other and are told once. */
  readonly times: number;
}

const FAULT_KINDS: ReadonlySet<string> = new Set(['fault', 'crash', 'halt', 'pause', 'resume', 'disk', 'connection']);

/**
 * What a person would tell of the run: faults, changes of role, marks and violations, in order; and between them what was published
 * about the failure that the run relives.
 */
export function tellStory(
  record: RunRecord & Pick<PageRecord, 'about'>,
  positionOf: (id: number) => number | undefined,
  roles: ReadonlyMap<string, RoleStyle>,
  placeOf: (violation: Violation) => number,
  termName: string,
  lastAt: (time: number) => number,
): readonly StoryItem[] {
  const last = record.events.length - 1;
  const items: StoryItem[] = (record.about?.published?.events ?? []).map(({ at, says }) => ({
    kind: 'published',
    // Before the first event of that time, such as the fault that the text announces.
    at: at === undefined ? last : Math.min(last, lastAt(at - 1) + 1),
    text: at === undefined ? `Later: ${says}` : says,
    node: null,
    times: 1,
  }));
  const told = new Set<number>();
  for (const violation of record.footer.violations) {
    const at = violation.event === undefined ? undefined : positionOf(violation.event);
    if (at !== undefined) told.add(at);
    items.push({
      kind: 'violation',
      at: at ?? placeOf(violation),
      text: describeViolation(violation),
      node: violation.node ?? null,
      times: 1,
    });
  }
  const leads = new Map([...roles].map(([name, style]) => [name, style.leads]));
  const latest = new Map<string, Role>();
  for (const [at, event] of record.events.entries()) {
    const add = (kind: StoryKind, text: string): void => {
      items.push({ kind, at, text, node: event.node, times: 1 });
    };
    if (event.kind === 'violation') {
      if (!told.has(at)) add('violation', describeEvent(event));
    } else if (event.kind === 'mark') {
      // `became-leader` says no more than that the node is the leader now, and neither does `retreat` of one that retreats.
      const role = record.events[positionOf(event.cause) ?? -1]?.role?.name;
      if (event.name !== `became-${role}` && event.name !== role) add('mark', describeEvent(event));
    }
    if (FAULT_KINDS.has(event.kind) || (event.kind === 'start' && event.why !== 'first'))
      add('fault', describeEvent(event));
    if (event.role === undefined || event.node === null) continue;
    const before = latest.get(event.node);
    latest.set(event.node, event.role);
    // Every node begins in some role, and followers take every new term: that is no story.
    if (before === undefined || (before.name === event.role.name && leads.get(event.role.name) !== true)) continue;
    const term = event.role.term === undefined ? '' : `, ${termName} ${event.role.term}`;
    add('role', `${event.node} is ${event.role.name}${term}`);
  }
  items.sort((a, b) => a.at - b.at);
  return collapseRepeats(items);
}

/** The same mark again and again is one line with a count. */
function collapseRepeats(items: readonly StoryItem[]): readonly StoryItem[] {
  const told: StoryItem[] = [];
  for (const item of items) {
    const last = told.at(-1);
    if (last !== undefined && item.kind === 'mark' && last.kind === 'mark' && last.text === item.text) {
      told[told.length - 1] = { ...last, times: last.times + 1 };
    } else told.push(item);
  }
  return told;
}

/** For a list: the same mark of one node after the other, such as votes for a candidate, is one line that names them all. */
export function nodesTogether(items: readonly StoryItem[]): readonly StoryItem[] {
  const told: StoryItem[] = [];
  let nodes: string[] = [];
  let says = '';
  for (const item of items) {
    const own = item.kind === 'mark' && item.node !== null && item.times === 1 ? item.text.slice(item.node.length) : '';
    if (own !== '' && own === says && !nodes.includes(item.node!)) {
      nodes.push(item.node!);
      told[told.length - 1] = { ...told.at(-1)!, text: `${nodes.join(', ')}${says}` };
    } else {
      told.push(item);
      [nodes, says] = [[item.node ?? ''], own];
    }
  }
  return told;
}
