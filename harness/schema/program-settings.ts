import type { z } from 'zod';
import { UsageError, type AnyProtocol } from '../../engine/index.js';

/** The way from the YAML fields that name programs to a protocol. It depends on the runtime, so only Node has one. */
export interface ProgramSource {
  readonly schema: z.ZodObject;
  /** @throws ScenarioError if a field is invalid although it fits the schema */
  define(fields: object): AnyProtocol;
}

/** The YAML fields from which a protocol was made. A scenario's input holds only the protocol. */
const origins = new WeakMap<object, { readonly fields: object; readonly source: ProgramSource }>();

/** Makes a protocol from validated fields, and records them so that settings can change them. */
export function protocolFromFields(source: ProgramSource, fields: object): AnyProtocol {
  const protocol = source.define(fields);
  origins.set(protocol, { fields, source });
  return protocol;
}

/** True if `key` is one of the YAML fields from which this protocol was made, such as `crashScope`. */
export function isProgramField(protocol: unknown, key: string): protocol is AnyProtocol {
  return Object.hasOwn(origins.get(protocol as object)?.source.schema.shape ?? {}, key);
}

/**
 * Makes the protocol again from a changed copy of its fields.
 *
 * @param path the setting, for messages
 * @throws UsageError if the changed fields are invalid
 */
export function withChangedFields(
  protocol: AnyProtocol,
  path: string,
  change: (fields: Record<string, unknown>) => void,
): AnyProtocol {
  const { fields, source } = origins.get(protocol)!;
  const changed = JSON.parse(JSON.stringify(fields)) as Record<string, unknown>;
  change(changed);
  const parsed = source.schema.safeParse(changed);
  if (parsed.success) return protocolFromFields(source, parsed.data);
  const problem = parsed.error.issues[0]!.message;
  throw new UsageError('bad-setting', `cannot set ${path}: ${problem[0]!.toLowerCase()}${problem.slice(1)}`);
}
