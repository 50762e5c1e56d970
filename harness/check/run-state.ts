import { compareText } from '../../checkers/values.js';
import { isStale, messagesInFlight } from '../../engine/control/messages-in-flight.js';
import type { Exploration, FairStep, Intervention, PendingLook, Simulation } from '../../engine/index.js';
import { CALL, CALL_DESCRIPTIONS } from '../../engine/events/events.js';
import { STATUS } from '../../engine/nodes/nodes.js';

/** A step that a run can take without a further fault or request. */
export interface EnabledStep {
  /** Null for a step that is always fair, such as the end of a disk sync. */
  readonly kind: FairStep | null;
  /** Equal for steps that fairness does not tell apart, such as the deliveries of two copies of a message. */
  readonly fairnessClass: string;
  /** The step in words. */
  readonly says: string;
}

/** Lists the pending events, apart from future faults, the actions of clients, and messages that a reset has lost. */
export function awaitedEvents(simulation: Simulation): PendingLook[] {
  const { system } = simulation;
  const lost = new Set(messagesInFlight(system).flatMap((message) => (isStale(system, message) ? message.name : [])));
  return simulation
    .pendingEvents()
    .filter(({ kind, what }) => kind !== 'client' && kind !== 'fault' && !lost.has(what));
}

/** Lists the enabled steps. Restarting a node and reopening a link count only if they are fair steps. */
export function enabledSteps(simulation: Simulation, declared: Exploration<object>): EnabledStep[] {
  const fairRepairs = repairs(simulation).filter((step) => isFair(step, declared));
  return [...awaitedEvents(simulation).map((event) => stepOf(event, declared)), ...fairRepairs];
}

export function isFair({ kind }: EnabledStep, { fair }: Exploration<object>): boolean {
  return kind === null || (fair?.includes(kind) ?? true);
}

/** Lists the steps that would end the active faults. */
export function repairs(simulation: Simulation): EnabledStep[] {
  const { nodes } = simulation.system;
  const up = nodes.ids.filter((_, i) => nodes.isUp(i));
  const step = (kind: FairStep | null, says: string): EnabledStep => ({ kind, fairnessClass: says, says });
  const isClosed = (from: string, to: string): boolean => {
    const { cut, connected } = simulation.link(from, to);
    return from !== to && (cut !== null || connected === false);
  };
  return [
    ...nodes.ids.filter((_, i) => nodes.status[i] === STATUS.down).map((id) => step('restart', restartText(id))),
    ...nodes.ids.filter((_, i) => nodes.isPaused(i)).map((id) => step(null, `${id} can resume`)),
    ...up.flatMap((a) => up.filter((b) => isClosed(a, b)).map((b) => step('reopen', `the link ${a}>${b} can reopen`))),
  ];
}

/** True if the intervention takes this step. */
export function takes(intervention: Intervention, { says }: EnabledStep): boolean {
  if (intervention.do === 'deliver') return says === arrivalText(intervention.message);
  if (intervention.do === 'release')
    return (
      says ===
      localText(
        CALL_DESCRIPTIONS[intervention.peer === undefined ? CALL.diskAnswers : CALL.connectionIsNoticed]!,
        intervention.node,
      )
    );
  if (intervention.do === 'start') {
    const target = intervention.target;
    return typeof target === 'string' && says === restartText(target);
  }
  if (intervention.do !== 'timeout') return false;
  const { node, timer, key } = intervention;
  return says === timeoutText(`timer ${timer}${key === undefined ? '' : ` ${key}`}`, node);
}

/**
 * Returns a string that is equal for two points of a run if the same steps can follow them. The protocol's declarations
 * apply. The model of exploration has its own encoding, so that this check does not inherit its mistakes.
 */
export function stateKey(simulation: Simulation, declared: Exploration<object>): string {
  const { nodes } = simulation.system;
  const states = nodes.ids.map((id, i) => [
    nodes.status[i],
    simulation.clock(id)?.monotonic ?? 0,
    canonical(nodes.durables[i], ['durable'], declared),
    canonical(nodes.volatiles[i], ['volatile'], declared),
  ]);
  const pending = awaitedEvents(simulation).map((event) => {
    const content = `${stepOf(event, declared).fairnessClass} ${contentOf(event, declared)}`;
    const [, from, to] = MESSAGE_NAME.exec(event.what) ?? [];
    // The sort below is stable, so the messages on one connection stay in their order of arrival.
    const isQueued = from !== undefined && simulation.link(from, to!).connected !== null;
    return { content, order: isQueued ? `${from}>${to}` : content };
  });
  pending.sort((a, b) => compareText(a.order, b.order));
  return JSON.stringify([states, pending.map(({ content }) => content), repairs(simulation).map(({ says }) => says)]);
}

const MESSAGE_NAME = /^(\S+)>(\S+) (.+)#\d+$/;

function stepOf(event: PendingLook, declared: Exploration<object>): EnabledStep {
  const { kind, what, at } = event;
  if (kind === 'message') {
    const fairnessClass = `${what.replace(/#\d+$/, '')} ${contentOf(event, declared)}`;
    return { kind: 'deliver', fairnessClass, says: arrivalText(what) };
  }
  const says = kind === 'timer' ? timeoutText(what, at!) : localText(what, at);
  return { kind: kind === 'timer' ? 'timer' : null, fairnessClass: `${at} ${what}`, says };
}

function arrivalText(message: string): string {
  return `${message} can arrive`;
}

function localText(what: string, node: string | null): string {
  return `an event is pending${node === null ? '' : ` at ${node}`} (${what})`;
}

function restartText(node: string): string {
  return `${node} can restart`;
}

function timeoutText(timer: string, node: string): string {
  return `the ${timer} of ${node} can fire`;
}

function contentOf({ kind, what, body }: PendingLook, declared: Exploration<object>): string {
  const path = kind === 'message' ? ['messages', MESSAGE_NAME.exec(what)![3]!] : ['timers', what.split(' ')[1] ?? ''];
  return canonical(body, path, declared);
}

/** Formats plain data without the differences that `sets`, `ignored` and `saturating` declare to be irrelevant. */
function canonical(value: unknown, path: readonly string[], declared: Exploration<object>): string {
  const { sets = [], ignored = [], saturating = {} } = declared;
  const matches = (pattern: string): boolean => {
    const segments = pattern.split('.');
    return segments.length === path.length && segments.every((one, i) => one === '*' || one === path[i]);
  };
  if (ignored.some(matches)) return '';
  if (typeof value === 'number')
    return String(Math.min(value, ...Object.entries(saturating).flatMap(([at, limit]) => (matches(at) ? limit : []))));
  if (typeof value !== 'object' || value === null)
    return typeof value === 'string' ? JSON.stringify(value) : String(value);
  const inner = (item: unknown, key: unknown): string => canonical(item, [...path, String(key)], declared);
  const items =
    Array.isArray(value) || value instanceof Set
      ? Array.from(value as Iterable<unknown>, inner)
      : Array.from(
          value instanceof Map ? (value as Map<unknown, unknown>) : Object.entries(value),
          ([key, item]) => `${canonical(key, [], {})}:${inner(item, key)}`,
        );
  return `{${(sets.some(matches) ? items.sort(compareText) : items).join()}}`;
}
