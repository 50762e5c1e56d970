import type { Fault, Micros, Plain, ScriptedOperation } from '../../engine/index.js';
import { US_PER_MS } from '../../engine/time.js';
import type { Dice } from '../swarm/seeded-draws.js';

/** What an administrator may ask: `addServer`, `elect`, `leave`, … */
export interface AdministratorRequest {
  readonly request: string;
  readonly args?: Plain | undefined;
}

const REQUESTS_MAX = 10;
/** One may ask while the other still waits for an answer. */
const ADMINISTRATORS = 2;
/** How soon after a fault has struck the administrator acts upon it. */
const REACTION_MS_MAX = 200;

/**
 * What administrators ask, at drawn times: every other request comes shortly after a fault has struck, when it is most likely to
 * meet a system that is busy with something else. Each seed turns every kind of request on or off.
 *
 * @param clients how many there are beside them
 * @param end the last moment at which one asks
 */
export function administratorRequests(
  dice: Dice,
  requests: readonly AdministratorRequest[],
  faults: readonly Fault[],
  clients: number,
  end: Micros,
): readonly ScriptedOperation[] {
  const wanted = requests.filter((_, i) => dice.chance(`request ${i}`, 0.5));
  if (wanted.length === 0) return [];
  const struck = faults.flatMap(({ at }) => (at === undefined ? [] : [at]));
  const count = dice.integer('requests', 1, REQUESTS_MAX);
  const script = Array.from({ length: count }, (_, i): ScriptedOperation => {
    const { request, args } = dice.pick(`asked ${i}`, wanted);
    const reacts = struck.length > 0 && dice.chance(`reacts ${i}`, 0.5);
    const at = reacts
      ? dice.pick(`reacts to ${i}`, struck) + dice.integer(`reacts after ${i}`, 0, REACTION_MS_MAX) * US_PER_MS
      : Math.floor(dice.unit(`asked at ${i}`) * end);
    const client = `c${clients + dice.integer(`administrator ${i}`, 1, ADMINISTRATORS)}`;
    return { at: Math.min(at, end), client, request, ...(args === undefined ? {} : { args }) };
  });
  return script.sort((a, b) => a.at - b.at);
}
