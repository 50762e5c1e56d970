import type { AnyProtocol } from '../../../engine/index.js';
import { SharingTrial } from '../../../engine/nodes/sharing-trial.js';

/** Ends a protocol's trial, so that its direct runs with a disk draft only `durable`. */
export function pastTrial<Protocol extends AnyProtocol>(protocol: Protocol): Protocol {
  SharingTrial.of(protocol).steps = Infinity;
  return protocol;
}
