import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { originalName } from '../../../engine/protocol/original-name.js';
import { protocols } from '../../../harness/built-in-protocols.js';
import type { Experiment, ExperimentContext, ExperimentReport } from '../../../harness/index.js';
import { inPlaceOf } from '../../../harness/schema/replace-protocol.js';

/**
 * Runs an experiment with a protocol in place of its original. A user's protocol that names no original replaces the
 * experiment's own.
 *
 * @throws UsageError if the experiment never runs that original, or cannot measure the protocol
 */
export function runWithProtocol(
  experiment: Experiment,
  context: ExperimentContext,
  protocol: AnyProtocol,
): ExperimentReport {
  const hasOriginal = protocol.forkOf !== undefined || protocols.includes(protocol);
  const replaced = originalName(hasOriginal ? protocol : experiment.protocol);
  let wasUsed = false;
  const protocolFor = (usual: AnyProtocol): AnyProtocol => {
    if (originalName(usual) !== replaced) return usual;
    wasUsed = true;
    return inPlaceOf(usual, protocol);
  };
  const report = measured(experiment, { ...context, protocolFor }, protocol);
  if (wasUsed) return report;
  throw new UsageError(
    'bad-setting',
    `protocol: ${experiment.name} never ran ${protocol.name}, which replaces ${replaced}`,
    `choose an experiment of ${replaced}; your own experiment must pass its protocol to context.protocolFor`,
  );
}

/** An experiment throws if a run breaks its assumptions. With an edited protocol, that is no bug in splitbrain. */
function measured(experiment: Experiment, context: ExperimentContext, { name }: AnyProtocol): ExperimentReport {
  try {
    return experiment.run(context);
  } catch (error) {
    if (error instanceof UsageError || !(error instanceof Error)) throw error;
    throw new UsageError(
      'bad-setting',
      `protocol: ${experiment.name} cannot measure ${name}: ${error.message}`,
      'fuzz a scenario of the original with the same setting, to see whether the protocol is correct',
    );
  }
}
