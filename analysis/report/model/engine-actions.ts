import {
  UsageError,
  type HandAction,
  type Intervention,
  type Simulation,
  type TraceEvent,
} from '../../../engine/index.js';
import type { MessageAction, PageAction } from './page-action.js';

/** A Bully follower needs two timeouts to start an election: one to probe the coordinator, and one for the answer. */
const TIMEOUTS_MAX = 2;

type Expiry = Extract<HandAction, { readonly do: 'expire' }>;

/** The engine's actions that carry out an action of the page, or the reason why it cannot work. */
type EngineActions = { readonly actions: readonly HandAction[] } | { readonly refusal: string };

/** Translates an action of the page at the simulation's position, without changing the run. */
function engineActions(simulation: Simulation, action: PageAction): EngineActions {
  if ('sentBy' in action) return onMessage(simulation, action);
  return action.do === 'expire' ? timeoutsOf(simulation, action) : { actions: [action] };
}

/**
 * Applies actions of the page in order, at the simulation's position. They replace the interventions that lay ahead.
 *
 * @throws UsageError if an action is not possible there
 */
export function applyActions(simulation: Simulation, actions: readonly PageAction[]): void {
  const dropped = simulation.interventions.slice(simulation.madeInterventions.length);
  for (const action of actions) {
    const translated = engineActions(simulation, action);
    if ('refusal' in translated) throw new UsageError('no-effect', translated.refusal);
    for (const step of translated.actions) simulation.intervene(step);
  }
  leaveScript(simulation, dropped);
}

export function isPossible(simulation: Simulation, action: PageAction): boolean {
  const translated = engineActions(simulation, action);
  return 'actions' in translated && simulation.tryOut((act) => translated.actions.every(act));
}

/** Ends the script, unless an earlier action has, or a violation is about to end the run. */
export function endScript(simulation: Simulation): void {
  const hasEnded = simulation.madeInterventions.some((action) => action.do === 'end-script');
  if (!hasEnded && !simulation.system.kernel.recorder.stopping) simulation.intervene({ do: 'end-script' });
}

/** An action in the middle of a script replaces the script's remaining steps, so clocks have to start running there. */
function leaveScript(simulation: Simulation, dropped: readonly Intervention[]): void {
  const last = dropped.find((action) => action.do === 'unfreeze');
  if (last === undefined || simulation.system.kernel.recorder.stopping) return;
  for (const action of dropped) {
    if (action.do === 'hold' && action.sender !== undefined && action.until === action.afterTime)
      simulation.intervene({ do: 'hold', sender: action.sender, until: simulation.now });
  }
  simulation.intervene({ do: 'unfreeze', latency: last.latency });
}

function onMessage(simulation: Simulation, { sentBy, ...action }: MessageAction): EngineActions {
  const pending = simulation.pendingEvents().find(({ kind, cause }) => kind === 'message' && cause === sentBy);
  if (pending === undefined) return { refusal: 'this message is not in flight at the current position' };
  const { what: message, obstacle } = pending;
  if (action.do === 'deliver' && obstacle !== null) return { refusal: `cannot deliver ${message}: ${obstacle}` };
  const sever = { do: 'sever', message } as const;
  if (action.do === 'lose' && simulation.tryOut((act) => act(sever))) return { actions: [sever] };
  return { actions: [{ ...action, message } as HandAction] };
}

/** Lets a node's timers expire until it reacts. A leader that only sends its next heartbeat has not timed out. */
function timeoutsOf(simulation: Simulation, first: Expiry): EngineActions {
  const { node } = first;
  return simulation.tryOut((act) => {
    const actions: Expiry[] = [];
    while (actions.length < TIMEOUTS_MAX) {
      const expiry: Expiry = actions.length === 0 ? first : { do: 'expire', node };
      const before = simulation.events;
      if (!act(expiry)) break;
      actions.push(expiry);
      if (isReaction(eventsAfter(simulation, before))) return { actions };
    }
    return { refusal: `${node} is not waiting for anything that can time out` };
  });
}

function eventsAfter({ events, system }: Simulation, id: number): TraceEvent[] {
  return Array.from({ length: events - id }, (_, i) => system.kernel.trace!.event(id + 1 + i));
}

function isReaction(events: readonly TraceEvent[]): boolean {
  if (events.some(({ kind, role }) => kind === 'mark' || role !== undefined)) return true;
  const sends = events.filter(({ kind }) => kind === 'send');
  if (sends.length > 0) return sends.some(({ background }) => background !== true);
  return events.some(({ changes = [] }) => changes.length > 0);
}
