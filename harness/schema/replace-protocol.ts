import { UsageError, type AnyProtocol } from '../../engine/index.js';
import { partsOf } from '../../engine/layout/parts-of.js';
import { definedProtocolOf } from '../../engine/protocol/definition-site.js';
import { originalName } from '../../engine/protocol/original-name.js';
import type { PartProtocols } from './parts.js';
import { makeScenario, type Scenario } from './scenario.js';

/** The fields from which `makeScenario` takes a scenario's protocols. */
type Protocols = Pick<Scenario, 'protocol' | 'partProtocols'>;

/**
 * Returns `replacement` as it runs in place of `usual`. A scenario may add or remove invariants, as
 * `{ ...quorum, invariants: [] }` does, and that choice also applies to a fork.
 */
export function inPlaceOf(usual: AnyProtocol, replacement: AnyProtocol): AnyProtocol {
  const defined = definedProtocolOf(usual);
  if (defined === replacement) return usual;
  const isRelated = originalName(usual) === originalName(replacement);
  if (defined === undefined || defined.invariants === usual.invariants || !isRelated) return replacement;
  const namesIn = ({ invariants = [] }: AnyProtocol): Set<string> => new Set(invariants.map(({ name }) => name));
  const removed = namesIn(defined).difference(namesIn(usual));
  const added = namesIn(usual).difference(namesIn(defined));
  const invariants = [
    ...(replacement.invariants ?? []).filter(({ name }) => !removed.has(name)),
    ...(usual.invariants ?? []).filter(({ name }) => added.has(name)),
  ];
  return { ...replacement, invariants };
}

/**
 * Applies the setting `protocol`. In a composed system, it replaces the parts that run the original of `replacement`.
 *
 * @throws UsageError if the system has no such part
 */
export function protocolsWith(scenario: Scenario, replacement: AnyProtocol): Protocols {
  if (scenario.partProtocols === undefined) return { protocol: inPlaceOf(scenario.protocol, replacement) };
  const wanted = originalName(replacement);
  const parts = partsOf(scenario);
  if (parts.some(({ original }) => originalName(original) === wanted))
    return mapped(scenario, (usual) => (originalName(usual) === wanted ? inPlaceOf(usual, replacement) : usual));
  const known = parts.map(({ name, original }) => `${name} (${original.name})`).join(', ');
  throw new UsageError(
    'bad-setting',
    `protocol: no part of ${scenario.name} runs ${wanted}`,
    `name the part with parts.PART.protocol; the parts are ${known}`,
  );
}

/**
 * Lets the setting `parts.PART.protocol` name a protocol that the scenario does not have.
 *
 * @throws UsageError if the scenario has no parts
 */
export function protocolsWithPart(scenario: Scenario, part: string, replacement: AnyProtocol): Protocols {
  const { name, protocol, partProtocols: usual } = scenario;
  if (usual === undefined)
    throw new UsageError('bad-setting', `parts.${part}.protocol: ${name} has no parts`, 'use the setting protocol');
  const partProtocols: PartProtocols = (wanted, owner) =>
    owner === part && wanted === replacement.name ? replacement : usual(wanted, owner);
  return { protocol, partProtocols };
}

/** True if a setting has put a protocol into a scenario, with or without other invariants. */
export function isSetProtocol({ setProtocols = [] }: Scenario, protocol: AnyProtocol): boolean {
  return setProtocols.some(({ onMessage, bugs }) => onMessage === protocol.onMessage && bugs === protocol.bugs);
}

/** Returns a scenario in which `replace` has chosen the protocol of each part, or the only one. */
export function withProtocols(scenario: Scenario, replace: (usual: AnyProtocol) => AnyProtocol): Scenario {
  return makeScenario(scenario.input, { ...scenario, ...mapped(scenario, replace) });
}

function mapped({ protocol, partProtocols: usual }: Scenario, replace: (usual: AnyProtocol) => AnyProtocol): Protocols {
  if (usual === undefined) return { protocol: replace(protocol) };
  const partProtocols: PartProtocols = (name, part) => replace(usual(name, part));
  return { protocol, partProtocols };
}
