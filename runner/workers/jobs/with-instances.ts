import { resolve } from 'node:path';
import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { withForwarding } from '../../../engine/parts/lay-out.js';
import { partNamed, partsOf } from '../../../engine/parts/parts-of.js';
import { mapProtocols } from '../../../engine/parts/system-protocol.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import type { Scenario } from '../../../harness/index.js';
import { ModuleInstance } from '../../../harness/instances/module-instance.js';
import { withNodeProperties, wrapHandlers } from '../../../harness/instances/node-properties.js';
import { isProtocol } from '../../../harness/schema/is-protocol.js';
import { isYaml, readText } from '../../input/files/files.js';
import { ownModules } from '../../input/loading/load-code.js';
import { isCode } from '../../input/loading/load.js';
import { protocolFilesIn } from '../../input/loading/yaml-protocols.js';
import { silently } from './execution-mode-note.js';
import type { PowerWatch } from './power-watch.js';

/** A scenario's protocol in which each node and each restart evaluates the user's files again. */
export interface Instances {
  /** Undefined if no handlers could be given their own modules. */
  readonly protocol?: AnyProtocol;
  /** The reason why some of the user's handlers still share their modules. */
  readonly notChecked?: string;
}

/** Built-in protocols keep nothing in their modules, and programs have their own already, so both stay unchanged. */
export async function withInstances(
  scenario: Scenario,
  { target, source }: { readonly target: string; readonly source?: string | undefined },
  powers: PowerWatch,
): Promise<Instances> {
  const files = isCode(target) ? [target] : protocolFilesOf(target, source);
  if (files.length === 0) return {};
  const { protocols: builtIn } = await import('../../../harness/built-in-protocols.js');
  const sharesModules = (own: AnyProtocol): boolean =>
    nodeKindOf(own).hasUserHandlers && own.instantiate === undefined && !builtIn.includes(own);
  if (!partsOf(scenario).some(({ original }) => sharesModules(original))) return {};
  const { protocol } = scenario;
  // Evaluating the files again would define the programs during a run.
  if (!nodeKindOf(protocol).hasUserHandlers) return { notChecked: 'another part of the system runs programs' };
  try {
    return await instantiated(protocol, files, sharesModules, powers);
  } catch (error) {
    if (error instanceof UsageError) return { notChecked: error.message };
    throw error;
  }
}

function protocolFilesOf(target: string, source: string | undefined): string[] {
  const yaml = source ?? (isYaml(target) ? readText(target) : '');
  return Array.from(protocolFilesIn(yaml), (path) => resolve(target, '..', path));
}

/** @throws UsageError if the files cannot be evaluated again */
async function instantiated(
  protocol: AnyProtocol,
  files: readonly string[],
  sharesModules: (own: AnyProtocol) => boolean,
  powers: PowerWatch,
): Promise<Instances> {
  const prepared = await Promise.all(files.map((file) => ownModules(file, powers.operator)));
  const evaluate = (): unknown[] =>
    prepared.flatMap((modules) =>
      Object.values(silently(() => powers.ignoring(() => new ModuleInstance(...modules).load()))),
    );
  const samples = [evaluate(), evaluate()];
  const skipped: string[] = [];
  const separated: string[] = [];
  const changed = mapProtocols(protocol, (own, part) => {
    const original = part?.original ?? own;
    if (!sharesModules(original)) return own;
    // A protocol from a package is the same object in every evaluation, and one that is not found is undefined in each.
    const [first, second] = samples.map((exported) => protocolIn(exported, original.name, part?.name));
    if (first === second) {
      skipped.push(original.name);
      return own;
    }
    separated.push(original.name);
    const requests = new Map(Object.keys(own.onRequest).map((name) => [name, undefined]));
    const instantiate = (): AnyProtocol => {
      const added = {};
      const fresh = protocolIn(evaluate(), original.name, part?.name)!;
      const wrapped = wrapHandlers(fresh, (handler) => withNodeProperties(handler, added));
      return withForwarding(wrapped, requests);
    };
    return { ...own, instantiate };
  });
  const notChecked = `${skipped.join(', ')} is not defined in the scenario's own files, so it cannot be loaded again`;
  return { ...(separated.length > 0 && { protocol: changed }), ...(skipped.length > 0 && { notChecked }) };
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
