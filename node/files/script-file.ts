import { dirname, resolve } from 'node:path';
import type { AnyProtocol } from '../../engine/index.js';
import { readYamlScenario, type Scenario } from '../../harness/index.js';
import { scenarioText } from '../../harness/script/read-script.js';
import { extensionOf, readText, shown } from './files.js';
import type { LoadScenario } from '../loading/load.js';
import { yamlProtocols } from '../loading/yaml-protocols.js';

/** A script refers to a user's protocol through a scenario file: `protocol: ./my-register/scenario.ts`. */
const OWN = /^protocol:\s*(\S+\.(?:ts|mts|js|mjs|ya?ml))\s*(?:#.*)?$/m;

export function isScript(file: string): boolean {
  return extensionOf(file) === '.txt';
}

/** Finds the protocol that a script names, or those of its parts. */
export async function protocolOfScript(
  text: string,
  file: string,
  load: LoadScenario,
): Promise<(name: string) => AnyProtocol> {
  const own = OWN.exec(text)?.[1];
  if (own === undefined) return yamlProtocols(scenarioText(text, shown(file)), file);
  const { protocol } = await load(resolve(dirname(file), own));
  return () => protocol;
}

/**
 * Returns the scenario that a script's header defines. This is needed because the trace of a scripted run gives the
 * script file as its scenario.
 */
export async function scenarioOfScript(file: string, load: LoadScenario): Promise<Scenario> {
  const text = readText(file);
  return readYamlScenario(scenarioText(text, shown(file)), shown(file), await protocolOfScript(text, file, load));
}

/** Returns a script's scenario as YAML, for the visualizer. Returns undefined if the protocol comes from a file. */
export function yamlOfScript(file: string): string | undefined {
  const text = readText(file);
  return OWN.test(text) ? undefined : scenarioText(text, shown(file));
}
