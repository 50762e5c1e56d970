import { resolve } from 'node:path';
import type { AnyProtocol } from '../../../engine/index.js';
import { withForwarding } from '../../../engine/parts/lay-out.js';
import { partNamed } from '../../../engine/parts/parts-of.js';
import { mapProtocols } from '../../../engine/parts/system-protocol.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { Scenario } from '../../../harness/index.js';
import { isProtocol } from '../../../harness/schema/is-protocol.js';
import { ModuleInstance } from '../../../teaching/exercises/instances/module-instance.js';
import { withNodeProperties, wrapHandlers } from '../../../teaching/exercises/instances/node-properties.js';
import { isYaml, readText } from '../../input/files/files.js';
import { ownModules } from '../../input/loading/load-code.js';
import { isCode } from '../../input/loading/load.js';
import { protocolFilesIn } from '../../input/loading/yaml-protocols.js';
import { silently } from './execution-mode-note.js';
import type { PowerWatch } from './power-watch.js';

/**
 * Returns the scenario's protocol, changed so that each node and each restart evaluates the user's files again. Returns
 * undefined if no handlers come from those files, or if a part runs programs, which cannot be defined during a run.
 *
 * @throws UsageError if the files cannot be evaluated again
 */
export async function withInstances(
  { protocol }: Scenario,
  target: string,
  powers: PowerWatch,
): Promise<AnyProtocol | undefined> {
  if (!nodeKindOf(protocol).hasUserHandlers) return undefined;
  const written = isYaml(target) ? [...protocolFilesIn(readText(target))] : [];
  const files = isCode(target) ? [target] : written.map((path) => resolve(target, '..', path));
  const prepared = await Promise.all(files.map((file) => ownModules(file, powers.operator)));
  const evaluate = (): unknown[] =>
    prepared.flatMap((modules) =>
      Object.values(silently(() => powers.ignoring(() => new ModuleInstance(...modules).load()))),
    );
  const sample = evaluate();
  let hasOwnHandlers = false;
  const changed = mapProtocols(protocol, (own, part) => {
    const original = part?.original ?? own;
    const again = protocolIn(sample, original.name, part?.name);
    const isShared = again === undefined || again === original;
    if (isShared || own.instantiate !== undefined) return own;
    hasOwnHandlers = true;
    const requests = new Map(Object.keys(own.onRequest).map((name) => [name, undefined]));
    const instantiate = (): AnyProtocol => {
      const added = {};
      const fresh = protocolIn(evaluate(), original.name, part?.name)!;
      const separated = wrapHandlers(fresh, (handler) => withNodeProperties(handler, added));
      return withForwarding(separated, requests);
    };
    return { ...own, instantiate };
  });
  return hasOwnHandlers ? changed : undefined;
}

/** Finds a protocol in an exported scenario, or else among the exports of the files that a YAML scenario names. */
function protocolIn(exported: readonly unknown[], name: string, part: string | undefined): AnyProtocol | undefined {
  const scenario = exported.find((one): one is Scenario => (one as Partial<Scenario> | null)?.kind === 'scenario');
  if (scenario === undefined) return exported.filter(isProtocol).find((one) => one.name === name);
  const { protocol } = scenario;
  const found = part === undefined ? protocol : partNamed(protocol, part)?.original;
  // A setting may have replaced the protocol.
  return found?.name === name ? found : undefined;
}
