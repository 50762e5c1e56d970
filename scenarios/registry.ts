import { UsageError, type AnyProtocol } from '../engine/index.js';
import { protocols } from './generated/protocols.js';
import { nearest } from './nearest.js';

export { protocols };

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
