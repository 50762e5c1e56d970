import { getOrInsert } from '../../base/maps.js';
import type { FieldContext } from '../../engine/faults/fault-kind.js';
import { fieldContextOf, ignoredFieldsOf } from '../../engine/faults/ignored-fields.js';
import type { IdleFault, NotChecked, RunResult } from '../../engine/index.js';
import type { Scenario } from '../schema/scenario.js';
import { addsFaults } from '../swarm/adds-faults.js';

/** The ignored fields of the usual run, in which every fault has left something to undo. */
const usualFields = new WeakMap<Scenario, readonly NotChecked[]>();

/**
 * Lists the fields that a scenario's author has written, and that change nothing. An explicit plan has none, because
 * most of its fields were drawn.
 */
export function ignoredFields(
  scenario: Scenario,
  { unmatchedLinks = [], idleFaults = [], struckFaults = [] }: Partial<RunResult> = {},
): NotChecked[] {
  if (scenario.plan !== undefined) return [];
  const hasSwarm = addsFaults(scenario);
  // The faults of a swarm may also decide whether a fault leaves anything to undo.
  const leftNothing = hasSwarm ? [] : idleFaults.filter(({ ignored }) => ignored?.field === 'for');
  const ofFields =
    leftNothing.length === 0
      ? getOrInsert(usualFields, scenario, () => fieldsWithoutEffect(scenario, []))
      : fieldsWithoutEffect(scenario, leftNothing);
  const isAsWritten = !hasSwarm || (scenario.input.swarm === undefined && struckFaults.length === 0);
  const ofLinks = isAsWritten ? unmatchedLinks.map((index) => unmatchedLink(scenario, index)) : [];
  return [...ofFields, ...ofLinks];
}

/** @param leftNothing the faults whose end had nothing to undo */
function fieldsWithoutEffect(scenario: Scenario, leftNothing: readonly IdleFault[]): NotChecked[] {
  const own = fieldContextOf(scenario);
  // Some seeds of a swarm have disks, and in some its faults keep a role from being filled.
  const context = { ...own, hasDisks: own.hasDisks || addsFaults(scenario) };
  const ofFaults = (scenario.faults ?? []).flatMap((fault, i) => {
    const hasLeftNothing = leftNothing.some(({ number }) => number === i);
    const name = `fault ${i + 1} (${fault.do})`;
    return ignoredFieldsOf(fault, context, hasLeftNothing).map(({ field, reason }) =>
      entry(field === 'do' ? name : `"${field}" of ${name}`, reason),
    );
  });
  return [...ofFaults, ...ignoredSettings(scenario, context)];
}

/** Reads the scenario's input, because the environment of a run may also have settings that were drawn. */
function ignoredSettings({ input: { network = {}, clients, swarm } }: Scenario, context: FieldContext): NotChecked[] {
  const needsConnections = !context.hasConnections && 'it needs transport: connection';
  const reasons = {
    'network.retransmit': network.retransmit !== undefined && needsConnections,
    'network.notice': network.notice !== undefined && needsConnections,
    'network.duplicate': (network.duplicate ?? 0) > 0 && !context.hasDatagrams && 'a connection never duplicates',
    'swarm.strategies':
      [swarm?.strategies].flat().includes('interrupt') &&
      !context.hasPrograms &&
      'interrupt needs the disk calls of programs',
    'clients.think': clients?.think !== undefined && clients.rate !== undefined && 'clients.rate decides the times',
  };
  return Object.entries(reasons).flatMap(([field, reason]) => (reason === false ? [] : entry(`"${field}"`, reason)));
}

/** @param index counts the links that `regions` has put first too */
function unmatchedLink({ network, input }: Scenario, index: number): NotChecked {
  const regionalLinks = (network?.links?.length ?? 0) - (input.network?.links?.length ?? 0);
  return entry(`entry ${index - regionalLinks + 1} of "network.links"`, 'no node had its role');
}

function entry(check: string, reason: string): NotChecked {
  return { check, reason: `it has no effect: ${reason}`, code: 'no-effect' };
}
