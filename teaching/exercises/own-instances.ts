import type { AnyProtocol, AnyRequest } from '../../engine/index.js';
import { REPEATABLE, type AnyHandler } from '../../engine/protocol/runtime.js';
import { ModuleInstance, type OwnModule } from '../../harness/instances/module-instance.js';
import { withNodeProperties, wrapHandlers } from '../../harness/instances/node-properties.js';

/** A goal's scenario file exports under this name the path by which it imports the student's `protocol`. */
export const ANSWER_EXPORT = 'answerFile';

/**
 * Gives each node, and each restart, its own instance of a student's modules.
 *
 * @param protocol the student's protocol with the goal's invariants
 * @param entry the index of the module that exports the student's protocol
 */
export function withOwnInstances(
  protocol: AnyProtocol,
  modules: readonly OwnModule[],
  external: (specifier: string) => unknown,
  entry = 0,
): AnyProtocol {
  const instantiate = (): AnyProtocol => {
    const instance = new ModuleInstance(modules, external, entry);
    const own = instance.load()['protocol'] as AnyProtocol;
    const observed = wrapHandlers(own, (handler, isRequest) => observedHandler(handler, instance, isRequest));
    return { ...observed, instance } as AnyProtocol;
  };
  return { ...protocol, instantiate };
}

function observedHandler(handler: AnyHandler, instance: ModuleInstance, isRequest: boolean): AnyHandler {
  const separated = withNodeProperties(handler, instance.nodeProperties);
  const observed: AnyHandler = (node, first, second) => {
    instance.latestStep = { request: isRequest ? (first as AnyRequest) : undefined, updates: [] };
    instance.isInStep = true;
    try {
      return separated(node, first, second);
    } finally {
      instance.isInStep = false;
    }
  };
  return Object.assign(observed, { [REPEATABLE]: handler });
}
