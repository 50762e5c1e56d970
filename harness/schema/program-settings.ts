import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { programsSchema, type ProgramFields } from './programs-schema.js';

type Define = (fields: ProgramFields) => AnyProtocol;

/** The YAML fields from which a protocol was made. A scenario's input holds only the protocol. */
const origins = new WeakMap<object, { readonly fields: ProgramFields; readonly define: Define }>();

/** Records how a protocol was made from the fields of a YAML file, so that settings can change those fields. */
export function withProgramFields(protocol: AnyProtocol, fields: ProgramFields, define: Define): AnyProtocol {
  origins.set(protocol, { fields, define });
  return protocol;
}

/** True if `key` is one of the YAML fields from which this protocol was made, such as `crashScope`. */
export function isProgramField(protocol: unknown, key: string): protocol is AnyProtocol {
  return origins.has(protocol as object) && Object.hasOwn(programsSchema.shape, key);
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
  const { fields, define } = origins.get(protocol)!;
  const changed = JSON.parse(JSON.stringify(fields)) as Record<string, unknown>;
  change(changed);
  const parsed = programsSchema.safeParse(changed);
  if (parsed.success) return define(parsed.data);
  const problem = parsed.error.issues[0]!.message;
  throw new UsageError('bad-setting', `cannot set ${path}: ${problem[0]!.toLowerCase()}${problem.slice(1)}`);
}
