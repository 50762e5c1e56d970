import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti, type JitiOptions, type TransformOptions } from 'jiti';
import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { protocols, type Scenario } from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { nearest } from '../../../harness/nearest.js';
import type { PartProtocols } from '../../../harness/schema/parts.js';
import { makeSystemScenario } from '../../../harness/schema/scenario.js';
import { alter } from '../../../search/mutate/alter.js';
import type { Mutant } from '../../../search/mutate/mutant.js';
import { switched, Switches, SWITCHES } from '../../../search/mutate/switches.js';
import type { SyntaxNode } from '../../../search/mutate/syntax.js';
import { isYaml, shown } from '../../input/files/files.js';
import { codeProblem } from '../../input/loading/code-problem.js';
import { loadCode } from '../../input/loading/load-code.js';
import { isCode, loadScenario } from '../../input/loading/load.js';
import { packageModules } from '../../input/loading/package-modules.js';

/** An instrumented protocol with its mutants, and the scenarios to test them with. */
export interface Mutable {
  readonly scenarios: readonly Scenario[];
  readonly mutants: readonly Mutant[];
  readonly switches: Switches;
}

const dist = new URL('../', import.meta.url);

/**
 * Loads scenario files or a catalogue protocol, instrumenting the code in memory. No file is written.
 *
 * @throws UsageError if a target is unknown or cannot be loaded
 */
export async function loadMutants(targets: readonly string[]): Promise<Mutable> {
  const switches = new Switches();
  Object.assign(globalThis, { [SWITCHES]: switches });
  const mutants: Mutant[] = [];
  const load = await instrumentingLoader(targets, mutants);
  const scenarios: Scenario[] = [];
  for (const target of targets) {
    if (isYaml(target)) requireUserHandlers(target, await loadScenario(target));
    if (!isCode(target)) scenarios.push(...shippedScenarios(target, load));
    else {
      const found = await loadCode(target, load);
      if (found.kind === 'experiment')
        throw new UsageError('mutate', `${target} is an experiment, but mutate needs a scenario`);
      requireUserHandlers(target, found);
      scenarios.push(found);
    }
  }
  return {
    scenarios: scenarios.map((scenario) => ({ ...scenario, protocol: switched(scenario.protocol, switches) })),
    mutants,
    switches,
  };
}

function requireUserHandlers(target: string, { protocol }: Pick<Scenario, 'protocol'>): void {
  const { name, hasUserHandlers } = nodeKindOf(protocol);
  if (hasUserHandlers) return;
  throw new UsageError(
    'mutate',
    `${target} runs ${name}, but mutate can change only the handlers of a protocol`,
    'to test the scenario, put a bug in a program and run `splitbrain fuzz`',
  );
}

/** Returns the catalogue scenarios that the protocol should pass, with the protocol loaded from its source files. */
function shippedScenarios(name: string, load: (path: string) => unknown): readonly Scenario[] {
  const names = protocols.map((protocol) => protocol.name);
  if (!names.includes(name)) {
    const hint = nearest(name, names) ?? 'expected a catalogue protocol, or a TypeScript or JavaScript scenario file';
    throw new UsageError('unknown-protocol', `unknown protocol ${JSON.stringify(name)}`, hint);
  }
  const file = sourceOf(name);
  if (!existsSync(file))
    throw new UsageError(
      'mutate',
      `the source code of ${name} is not included in this installation`,
      'run the command in a checkout of splitbrain',
    );
  let exported: readonly AnyProtocol[];
  try {
    exported = Object.values(load(file) as object) as AnyProtocol[];
  } catch (error) {
    throw codeProblem(file, error);
  }
  return catalogue.flatMap((scenario) => {
    if (scenario.kind !== 'scenario' || (scenario.expects ?? 'ok') !== 'ok') return [];
    const protocol = exported.find((one) => one.name === scenario.protocol.name);
    return protocol === undefined ? [] : [withProtocol(scenario, protocol)];
  });
}

/** Replaces a scenario's protocol. In a composed system, replaces it in the parts that run it. */
function withProtocol(scenario: Scenario, protocol: AnyProtocol): Scenario {
  const { input, partProtocols: usual } = scenario;
  if (usual === undefined) return { ...scenario, protocol };
  const partProtocols: PartProtocols = (name, part) => (name === protocol.name ? protocol : usual(name, part));
  return makeSystemScenario(input, { ...scenario, partProtocols });
}

function sourceOf(protocol: string): string {
  return fileURLToPath(new URL(`../protocols/${protocol}/protocol.ts`, dist));
}

/** Creates a loader that instruments the protocol's own files with mutation switches. */
async function instrumentingLoader(targets: readonly string[], mutants: Mutant[]): Promise<(path: string) => unknown> {
  const shipped = targets.filter((target) => !isCode(target)).map((target) => dirname(sourceOf(target)));
  const belongs = (file: string): boolean =>
    shipped.length > 0 ? shipped.includes(dirname(file)) : !/[\\/]node_modules[\\/]/.test(file);
  const options: JitiOptions = {
    moduleCache: false,
    fsCache: false,
    virtualModules: await ourModules(shipped.length > 0),
  };
  const plain = createJiti(import.meta.url, options);
  // Each scenario file loads the protocol again. Cache the transformed code, so that each mutant keeps the same number
  // across these loads.
  const known = new Map<string, string>();
  const transform = (given: TransformOptions): { code: string } => {
    const { filename = '', source } = given;
    let code = known.get(filename);
    if (code === undefined) {
      const plugins = belongs(filename) ? [instrumentingPlugin(source, shown(filename), mutants)] : [];
      code = plain.transform({ ...given, babel: { ...given.babel, plugins } });
      known.set(filename, code);
    }
    return { code };
  };
  // Callers must use the synchronous loader, because `import` would pass JavaScript files to Node without transforming
  // them.
  return createJiti(import.meta.url, { ...options, transform });
}

type Parse = (code: string, options: unknown) => SyntaxNode;

/** Returns a Babel plugin that instruments the syntax tree as it is parsed. */
function instrumentingPlugin(source: string, file: string, mutants: Mutant[]): object {
  return {
    parserOverride(code: string, options: unknown, parse: Parse): SyntaxNode {
      const tree = parse(code, options);
      alter(tree, source, file, (mutant) => mutants.push(mutant) - 1);
      return tree;
    },
  };
}

/**
 * Maps `splitbrain` imports to this copy of the package.
 *
 * @param relatively also map the relative path by which built-in protocols import the engine
 */
async function ourModules(relatively: boolean): Promise<Record<string, unknown>> {
  const modules: Record<string, unknown> = {};
  for (const [name, { href }] of Object.entries(packageModules)) {
    // These two import optional peer dependencies, which may not be installed.
    if (name !== 'splitbrain/vitest' && name !== 'splitbrain/fast-check') modules[name] = await import(href);
  }
  if (relatively) modules['../../engine/index.js'] = modules['splitbrain'];
  return modules;
}
