import type { Micros, NetworkConfig } from '../../engine/index.js';
import type { Added } from '../run/added.js';

/**
 * Returns the start of the recovery period, from which the time limits of `progress` and temporal properties are
 * counted. The scenario's author is assumed to have allowed for the scenario's own network and script. Besides added
 * faults, two things that the fuzzer can add delay the recovery period:
 *
 * - A higher message loss rate than the scenario's. The loss lasts for the whole run, so there is no recovery period:
 *   at 15% loss, three clients can go two seconds without a successful operation even if the protocol is correct.
 * - An administrative request, such as a leadership transfer or a membership change.
 *
 * @param quietSince the time at which the last fault began or ended
 * @returns Infinity if there is no recovery period
 */
export function recoveryStart(quietSince: Micros, own: NetworkConfig | undefined, added: Added): Micros {
  if ((added.network?.loss ?? 0) > (own?.loss ?? 0)) return Infinity;
  return (added.script ?? []).reduce((last, { at }) => Math.max(last, at), quietSince);
}
