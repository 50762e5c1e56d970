import { ProtocolFault, UsageError } from '../base/errors.js';

/**
 * Converts a `ProtocolFault` to a `UsageError`: an argument that is not plain data is a mistake in the workload, not a
 * violation by the protocol.
 */
export function asUsageError(error: unknown): unknown {
  if (!(error instanceof ProtocolFault)) return error;
  return new UsageError('arguments', `invalid operation arguments: ${error.message}`);
}
