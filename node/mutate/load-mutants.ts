import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti, type JitiOptions, type TransformOptions } from 'jiti';
import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { catalogue, protocols, type Scenario } from '../../scenarios/index.js';
import { nearest } from '../../scenarios/schema/nearest.js';
import { codeProblem } from '../loading/code-problem.js';
import { endingOf, shown } from '../files/files.js';
import { loadCode } from '../loading/load-code.js';
import { packageModules } from '../loading/package-modules.js';
import { alter } from '../../search/mutate/alter.js';
import type { Mutant } from '../../search/mutate/mutant.js';
import { switched, Switches, SWITCHES } from '../../search/mutate/switches.js';
import type { SyntaxNode } from '../../search/mutate/syntax.js';

/** A protocol with all its mutants, and the scenarios that look for them. */
export interface Mutable {
  readonly scenarios: readonly Scenario[];
  readonly mutants: readonly Mutant[];
  readonly switches: Switches;
}

const CODE = new Set(['.ts', '.mts', '.js', '.mjs']);
const dist = new URL('../', import.meta.url);

/**
 * Loads files of scenarios, or a protocol of the catalogue, with an altered copy of their code. No file is written.
 *
 * @throws UsageError for what is neither, or cannot be loaded
 */
export async function loadMutants(targets: readonly string[]): Promise<Mutable> {
  const switches = new Switches();
  Object.assign(globalThis, { [SWITCHES]: switches });
  const mutants: Mutant[] = [];
  const load = await alteringLoader(targets, mutants);
  const scenarios: Scenario[] = [];
  for (const target of targets) {
    if (!CODE.has(endingOf(target))) scenarios.push(...shippedScenarios(target, load));
    else {
      const found = await loadCode(target, load);
      if (found.kind === 'experiment')
        throw new UsageError('mutate', `${target} is an experiment: mutate takes scenarios`);
      scenarios.push(found);
    }
  }
  return {
    scenarios: scenarios.map((scenario) => ({ ...scenario, protocol: switched(scenario.protocol, switches) })),
    mutants,
    switches,
  };
}

/** Those that the protocol passes, with the protocol as its sources have it. */
function shippedScenarios(name: string, load: (path: string) => unknown): readonly Scenario[] {
  const names = protocols.map((protocol) => protocol.name);
  if (!names.includes(name)) {
    const hint =
      nearest(name, names) ?? 'a protocol of the catalogue, or a scenario in TypeScript or JavaScript, was expected';
    throw new UsageError('unknown-protocol', `there is no protocol ${JSON.stringify(name)}`, hint);
  }
  const file = sourceOf(name);
  if (!existsSync(file))
    throw new UsageError('mutate', `the sources of ${name} are not here`, 'a checkout of splitbrain has them');
  let exported: readonly AnyProtocol[];
  try {
    exported = Object.values(load(file) as object) as AnyProtocol[];
  } catch (error) {
    throw codeProblem(file, error);
  }
  return catalogue.flatMap((scenario) => {
    if (scenario.kind !== 'scenario' || (scenario.expects ?? 'ok') !== 'ok') return [];
    const protocol = exported.find((one) => one.name === scenario.protocol.name);
    return protocol === undefined ? [] : [{ ...scenario, protocol }];
  });
}

function sourceOf(protocol: string): string {
  return fileURLToPath(new URL(`../protocols/${protocol}/protocol.ts`, dist));
}

/** Loads a file and what it imports, and puts alterations into what belongs to the protocol. */
async function alteringLoader(targets: readonly string[], mutants: Mutant[]): Promise<(path: string) => unknown> {
  const shipped = targets.filter((target) => !CODE.has(endingOf(target))).map((target) => dirname(sourceOf(target)));
  const belongs = (file: string): boolean =>
    shipped.length > 0 ? shipped.includes(dirname(file)) : !/[\\/]node_modules[\\/]/.test(file);
  const options: JitiOptions = {
    moduleCache: false,
    fsCache: false,
    virtualModules: await ourModules(shipped.length > 0),
  };
  const plain = createJiti(import.meta.url, options);
  // Scenarios of one protocol each load it anew; its mutants stay the same.
  const known = new Map<string, string>();
  const transform = (given: TransformOptions): { code: string } => {
    const { filename = '', source } = given;
    let code = known.get(filename);
    if (code === undefined) {
      const plugins = belongs(filename) ? [alteringPlugin(source, shown(filename), mutants)] : [];
      code = plain.transform({ ...given, babel: { ...given.babel, plugins } });
      known.set(filename, code);
    }
    return { code };
  };
  // Not by `import`, which would give JavaScript to Node as it is.
  return createJiti(import.meta.url, { ...options, transform });
}

type Parse = (code: string, options: unknown) => SyntaxNode;

/** Babel's compiler, which translates TypeScript here, asks its plugins to parse. */
function alteringPlugin(source: string, file: string, mutants: Mutant[]): object {
  return {
    parserOverride(code: string, options: unknown, parse: Parse): SyntaxNode {
      const tree = parse(code, options);
      alter(tree, source, file, (mutant) => mutants.push(mutant) - 1);
      return tree;
    },
  };
}

/** What code imports by the package's name is this very copy. @param relatively do protocols that ship ask for it by its path? */
async function ourModules(relatively: boolean): Promise<Record<string, unknown>> {
  const modules: Record<string, unknown> = {};
  for (const [name, { href }] of Object.entries(packageModules)) modules[name] = await import(href);
  if (relatively) modules['../../engine/index.js'] = modules['splitbrain'];
  return modules;
}
