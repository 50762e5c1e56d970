import type { AnyProtocol } from '../../engine/index.js';
import { partsOf } from '../../engine/layout/parts-of.js';
import { nodeKindOf } from '../../engine/protocol/node-kind.js';
import { REPEATABLE, type AnyHandler } from '../../engine/protocol/runtime.js';
import { isProtocol } from '../schema/is-protocol.js';
import type { PartProtocols } from '../schema/parts.js';
import { makeScenario, type Scenario } from '../schema/scenario.js';
import type { ScenarioInput } from '../schema/schema.js';
import { withNodeProperties, wrapHandlers } from './node-properties.js';
import { isScenario } from '../exported-scenarios.js';
import { isSetProtocol } from '../schema/replace-protocol.js';

/** One evaluation of the files that define a scenario's protocols. */
export interface Evaluation {
  /** The values that the files export. */
  readonly exported: readonly unknown[];
  /** Holds the properties that the handlers add to `node`. */
  readonly nodeProperties: Record<string, unknown>;
}

/** A protocol of a scenario, with its part or its version, which tell apart two protocols of the same name. */
export interface ProtocolUse {
  readonly protocol: AnyProtocol;
  readonly part?: string;
  readonly version?: string;
}

type FindProtocol = (exported: Evaluation['exported']) => AnyProtocol | undefined;

/** Lists the protocols of handlers whose nodes share their modules. */
export function sharedProtocolsOf(scenario: Scenario): ProtocolUse[] {
  const uses: ProtocolUse[] = [
    ...partsOf(scenario).map(({ original, name }) => ({ protocol: original, part: name })),
    ...Object.entries(scenario.versions).map(([version, protocol]) => ({ protocol, version })),
  ];
  return uses.filter(({ protocol }) => nodeKindOf(protocol).hasUserHandlers && protocol.instantiate === undefined);
}

/** The protocols of a scenario that each evaluation of its files defines anew. */
export class ReloadedProtocols {
  private readonly finders = new Map<AnyProtocol, FindProtocol>();

  constructor(
    private readonly scenario: Scenario,
    private readonly evaluate: () => Evaluation,
  ) {
    const samples = [evaluate().exported, evaluate().exported];
    for (const use of sharedProtocolsOf(scenario)) {
      // An exported scenario has the protocol that a setting has replaced, which may have the same name.
      const isSet = isSetProtocol(scenario, use.protocol);
      const find: FindProtocol = (exported) => protocolIn(isSet ? exported.filter(isProtocol) : exported, use);
      // A protocol from a package is the same object in every evaluation, and one that is not found is undefined in each.
      const [first, second] = samples.map(find);
      if (first !== second) this.finders.set(use.protocol, find);
    }
  }

  includes(protocol: AnyProtocol): boolean {
    return this.finders.has(protocol);
  }

  /** Returns the scenario in which each start of a node evaluates the files again. */
  perNode(): Scenario {
    return this.startingFrom(this.evaluate);
  }

  /** Returns the scenario in which all nodes use one evaluation. */
  sharing(evaluation: Evaluation): Scenario {
    return this.startingFrom(() => evaluation);
  }

  /** Returns the scenario in which the calls of handlers take turns among some evaluations, whatever their node. */
  rotating(evaluations: readonly Evaluation[]): Scenario {
    let calls = 0;
    return withReplacedProtocols(this.scenario, (protocol) => {
      const find = this.finders.get(protocol);
      if (find === undefined) return protocol;
      const copies = evaluations.map((evaluation) => instanceIn(evaluation, find));
      const handlers = copies.map(handlersOf);
      const rotated = wrapHandlers(copies[0]!, (handler) => {
        const index = handlers[0]!.indexOf(handler);
        return (...args) => handlers[calls++ % handlers.length]![index]!(...args);
      });
      return { ...protocol, instantiate: () => rotated };
    });
  }

  private startingFrom(evaluate: () => Evaluation): Scenario {
    return withReplacedProtocols(this.scenario, (protocol) => {
      const find = this.finders.get(protocol);
      return find === undefined ? protocol : { ...protocol, instantiate: () => instanceIn(evaluate(), find) };
    });
  }
}

function instanceIn({ exported, nodeProperties }: Evaluation, find: FindProtocol): AnyProtocol {
  return wrapHandlers(find(exported)!, (handler) =>
    Object.assign(withNodeProperties(handler, nodeProperties), { [REPEATABLE]: handler }),
  );
}

function handlersOf(protocol: AnyProtocol): AnyHandler[] {
  const handlers: AnyHandler[] = [];
  wrapHandlers(protocol, (handler) => {
    handlers.push(handler);
    return handler;
  });
  return handlers;
}

/** A plan lays out a composed system again, so the replacement must also apply to `partProtocols`. */
function withReplacedProtocols(scenario: Scenario, replace: (protocol: AnyProtocol) => AnyProtocol): Scenario {
  const versions = Object.fromEntries(
    Object.entries(scenario.versions).map(([name, version]) => [name, replace(version)]),
  );
  const { partProtocols: original } = scenario;
  if (original === undefined) return { ...scenario, versions, protocol: replace(scenario.protocol) };
  const partProtocols: PartProtocols = (name, part) => replace(original(name, part));
  const changed = { ...scenario, versions, partProtocols };
  return { ...changed, protocol: makeScenario(scenario.input as ScenarioInput, changed).protocol };
}

/** Finds a protocol in an exported scenario, or else among the exports. Returns undefined if several match. */
function protocolIn(exported: readonly unknown[], { protocol, part, version }: ProtocolUse): AnyProtocol | undefined {
  const hasName = ({ name }: AnyProtocol): boolean => name === protocol.name;
  const uses = exported
    .filter((value): value is Scenario => isScenario(value))
    .flatMap(sharedProtocolsOf)
    .filter((use) => hasName(use.protocol));
  const sameUses = uses.filter((use) => use.part === part && use.version === version);
  const candidates =
    sameUses.length > 0
      ? sameUses.map((use) => use.protocol)
      : [...uses.map((use) => use.protocol), ...exported.filter(isProtocol).filter(hasName)];
  return new Set(candidates).size === 1 ? candidates[0] : undefined;
}
