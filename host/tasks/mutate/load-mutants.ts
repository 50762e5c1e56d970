import { existsSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath } from 'node:url';
import { UsageError, type AnyProtocol } from '../../../engine/index.js';
import { nodeKindOf } from '../../../engine/protocol/node-kind.js';
import { protocols, type Scenario } from '../../../harness/index.js';
import { catalogue } from '../../../scenarios/index.js';
import { nearest } from '../../../harness/nearest.js';
import type { PartProtocols } from '../../../harness/schema/parts.js';
import { makeSystemScenario } from '../../../harness/schema/scenario.js';
import type { Mutant } from '../../../analysis/search/mutate/mutant.js';
import { switched, Switches, SWITCHES } from '../../../analysis/search/mutate/switches.js';
import { codeProblem } from '../../input/loading/code-problem.js';
import { loadTarget } from '../../input/loading/load.js';
import { InstrumentingLoaders, ourModules } from './instrumenting-loaders.js';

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
  const loaders = new InstrumentingLoaders(await ourModules(), mutants);
  const scenarios: Scenario[] = [];
  for (const target of targets) scenarios.push(...(await scenariosOf(target, loaders)));
  return {
    scenarios: scenarios.map((scenario) => ({ ...scenario, protocol: switched(scenario.protocol, switches) })),
    mutants,
    switches,
  };
}

/** A built-in protocol stands for all its scenarios that should pass. Any other target is loaded as `run` loads it. */
async function scenariosOf(target: string, loaders: InstrumentingLoaders): Promise<readonly Scenario[]> {
  const names = protocols.map(({ name }) => name);
  if (names.includes(target)) {
    const passing = catalogue.filter((found) => found.kind === 'scenario' && (found.expects ?? 'ok') === 'ok');
    return withSourceOf(target, passing as Scenario[], loaders);
  }
  const isProtocolName = /^[\w-]*$/.test(target);
  if (isProtocolName) {
    const hint = nearest(target, names) ?? 'expected a catalogue protocol or scenario, or a scenario file';
    throw new UsageError('unknown-protocol', `unknown protocol ${JSON.stringify(target)}`, hint);
  }
  const found = await loadTarget(target, undefined, loaders.own);
  if (found.kind === 'experiment')
    throw new UsageError('mutate', `${target} is an experiment, but mutate needs a scenario`);
  requireUserHandlers(target, found);
  return protocols.includes(found.protocol) ? withSourceOf(found.protocol.name, [found], loaders) : [found];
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

/** Returns the scenarios that run a built-in protocol, with that protocol loaded from its source files. */
function withSourceOf(name: string, scenarios: readonly Scenario[], loaders: InstrumentingLoaders): Scenario[] {
  const file = sourceOf(name);
  // The package has the protocols' source for forks, but not that of the engine, which they import.
  if (!existsSync(new URL('../protocols/built-in.ts', dist)))
    throw new UsageError(
      'mutate',
      `an installation cannot mutate the built-in protocol ${name}`,
      `mutate a fork: splitbrain new my-${name} --from ${name} && splitbrain mutate my-${name}/scenario.ts`,
    );
  let exported: readonly AnyProtocol[];
  try {
    exported = Object.values(loaders.builtIn(dirname(file))(file) as object) as AnyProtocol[];
  } catch (error) {
    throw codeProblem(file, error);
  }
  return scenarios.flatMap((scenario) => {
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
