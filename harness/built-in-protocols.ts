import { UsageError, type AnyProtocol } from '../engine/index.js';
import { declareUnshared } from '../engine/layout/unshared-states.js';
import { protocols } from '../protocols/built-in.js';
import { nearest } from './nearest.js';
import type { Scenario } from './schema/scenario.js';

export { protocols };

for (const protocol of protocols) declareUnshared(protocol);

/**
 * Returns the built-in protocol with this name.
 *
 * @throws UsageError if the name is unknown. The hint suggests the closest name.
 */
export function protocolNamed(name: string): AnyProtocol {
  const found = protocols.find((protocol) => protocol.name === name);
  if (found !== undefined) return found;
  const names = protocols.map((protocol) => protocol.name);
  throw new UsageError('unknown-protocol', `unknown protocol ${JSON.stringify(name)}`, nearest(name, names));
}

/** Lets a setting such as `parts.db.protocol=zab` name any built-in protocol, in addition to the scenario's own. */
export function withBuiltInProtocols(scenario: Scenario): Scenario {
  const { partProtocols, parts = {} } = scenario;
  if (partProtocols === undefined) return scenario;
  const own = new Set(Object.values(parts).map(({ protocol }) => protocol));
  return {
    ...scenario,
    partProtocols: (name, part) => (own.has(name) ? partProtocols(name, part) : protocolNamed(name)),
  };
}
