import type { AnyProtocol } from '../../engine/index.js';
import { protocolNamed as shippedProtocol } from '../built-in-protocols.js';
import type { Scenario } from './scenario.js';
import { readYamlWith } from './yaml.js';

/**
 * Parses a YAML scenario. It has the same fields as the argument of `defineScenario`, but `protocol` is a name. To
 * load a scenario that has `programs` instead, use `loadScenario` from `splitbrain/node`.
 *
 * @param file the file name to use in error messages
 * @param protocolNamed resolves the protocol name. Default: the built-in protocols
 * @throws ScenarioFileError if the scenario is invalid. The error lists the position of every problem.
 */
export function readYamlScenario(
  text: string,
  file: string,
  protocolNamed: (name: string) => AnyProtocol = shippedProtocol,
): Scenario {
  return readYamlWith(text, file, { protocolNamed });
}
