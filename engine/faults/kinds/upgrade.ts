import { UsageError } from '../../errors.js';
import type { Plain } from '../../protocol/shape.js';
import type { NodeFaultKind } from '../fault-kind.js';

/** Restarts the node with new options, or with one of the protocol's `versions`. */
export const upgrade: NodeFaultKind<{ readonly options?: Readonly<Record<string, Plain>>; readonly version?: string }> =
  {
    family: 'membership',
    fields: {
      options: { type: 'options', description: 'The protocol options to restart with' },
      version: { type: 'name', description: "The protocol version to restart with, from the scenario's versions" },
    },
    sentence: ({ version }, nodes) => `upgrade ${nodes}${version === undefined ? '' : ` to ${version}`}`,
    caption: null,
    restarts: true,
    begin({ options, version }, node, event, { lifecycle, versions }) {
      if (version !== undefined && !Object.hasOwn(versions, version)) {
        throw new UsageError(
          'unknown-version',
          `cannot upgrade to the unknown version ${JSON.stringify(version)}`,
          `known versions: ${Object.keys(versions).join(', ') || 'none'}`,
        );
      }
      lifecycle.upgrade(node, version === undefined ? null : versions[version]!, options ?? null, event);
      return null;
    },
  };
