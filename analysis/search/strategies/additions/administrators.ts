import type { Fault, Micros, Plain, ScriptedOperation } from '../../../../engine/index.js';
import { US_PER_MS } from '../../../../engine/time.js';
import type { SeededDraws } from '../../../../harness/search-entry.js';

/** An administrative request, such as `addServer`, `elect` or `leave`. */
export interface AdministratorRequest {
  readonly request: string;
  readonly args?: Plain | undefined;
}

const REQUESTS_MAX = 10;
/**
 * The number of clients that send administrative requests. With two, one can send a request while the other is still
 * waiting for a reply.
 */
const ADMINISTRATORS = 2;
/** The longest delay between a fault and an administrator's reaction to it. */
const REACTION_MS_MAX = 200;

/**
 * Generates administrative requests at random times. About half of them come shortly after a fault, when the system is
 * most likely to be recovering or changing leader. For each run, every kind of request is enabled or disabled at
 * random.
 *
 * @param clients the number of ordinary clients; the clients that send administrative requests are numbered after them
 * @param end the latest time for a request
 */
export function administratorRequests(
  draws: SeededDraws,
  requests: readonly AdministratorRequest[],
  faults: readonly Fault[],
  clients: number,
  end: Micros,
): readonly ScriptedOperation[] {
  const wanted = requests.filter((_, i) => draws.chance(`request ${i}`, 0.5));
  if (wanted.length === 0) return [];
  const faultTimes = faults.flatMap(({ at }) => (at === undefined ? [] : [at]));
  const count = draws.integer('requests', 1, REQUESTS_MAX);
  const script = Array.from({ length: count }, (_, i): ScriptedOperation => {
    const { request, args } = draws.pick(`asked ${i}`, wanted);
    const reacts = faultTimes.length > 0 && draws.chance(`reacts ${i}`, 0.5);
    const at = reacts
      ? draws.pick(`reacts to ${i}`, faultTimes) + draws.integer(`reacts after ${i}`, 0, REACTION_MS_MAX) * US_PER_MS
      : Math.floor(draws.unit(`asked at ${i}`) * end);
    const client = `c${clients + draws.integer(`administrator ${i}`, 1, ADMINISTRATORS)}`;
    return { at: Math.min(at, end), client, request, ...(args === undefined ? {} : { args }) };
  });
  return script.sort((a, b) => a.at - b.at);
}
