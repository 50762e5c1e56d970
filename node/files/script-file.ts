import { dirname, resolve } from 'node:path';
import type { AnyProtocol } from '../../engine/index.js';
import { protocolNamed, readYamlScenario, type Scenario } from '../../scenarios/index.js';
import { scenarioText } from '../../scenarios/script/read-script.js';
import { endingOf, readText, shown } from './files.js';
import type { LoadScenario } from '../loading/load.js';

/** A protocol of one's own is named by the file of a scenario that has it: `protocol: ./my-register/scenario.ts`. */
const OWN = /^protocol:\s*(\S+\.(?:ts|mts|js|mjs))\s*(?:#.*)?$/m;

export function isScript(file: string): boolean {
  return endingOf(file) === '.txt';
}

/** Finds the protocol that a script names. */
export async function protocolOfScript(
  text: string,
  file: string,
  load: LoadScenario,
): Promise<(name: string) => AnyProtocol> {
  const own = OWN.exec(text)?.[1];
  if (own === undefined) return protocolNamed;
  const { protocol } = await load(resolve(dirname(file), own));
  return () => protocol;
}

/** The cluster that a script is about: a trace and a page of its run name the script, and have the rest themselves. */
export async function scenarioOfScript(file: string, load: LoadScenario): Promise<Scenario> {
  const text = readText(file);
  return readYamlScenario(scenarioText(text, shown(file)), shown(file), await protocolOfScript(text, file, load));
}

/** The same as YAML, for a page; undefined where its protocol is in a file. */
export function yamlOfScript(file: string): string | undefined {
  const text = readText(file);
  return OWN.test(text) ? undefined : scenarioText(text, shown(file));
}
