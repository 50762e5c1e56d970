import { UsageError, type AnyProtocol } from '../engine/index.js';
import { protocols } from './generated/protocols.js';
import { nearest } from './schema/nearest.js';

export { protocols };

/** @throws UsageError that suggests the nearest name. */
export function protocolNamed(name: string): AnyProtocol {
  const found = protocols.find((protocol) => protocol.name === name);
  if (found !== undefined) return found;
  const names = protocols.map((protocol) => protocol.name);
  throw new UsageError('unknown-protocol', `there is no protocol ${JSON.stringify(name)}`, nearest(name, names));
}
