import type { DeepReadonly, NodeId } from '../../engine/index.js';
import { phase1Quorum, phase2Quorum } from './quorums.js';
import type {
  MultiPaxosDurable,
  MultiPaxosNode,
  MultiPaxosOptions,
  MultiPaxosVolatile,
  PlacedConfiguration,
} from './shape.js';

/*
 * Paxos Made Simple, end of section 3: the state after command i specifies the servers that execute instance i + α. A
 * node that has executed slot i therefore knows the configuration of every slot up to i + α, but of no later slot.
 */

type Volatile = DeepReadonly<MultiPaxosVolatile>;

/** Returns the configurations known to a node that has not executed anything yet. */
export function initialConfigurations(node: {
  readonly members: readonly NodeId[];
  readonly options: DeepReadonly<MultiPaxosOptions>;
}): readonly PlacedConfiguration[] {
  const members = node.options.configuration as readonly NodeId[] | null;
  return [{ from: 1, members: [...(members ?? node.members)] }];
}

/** Returns the configuration of `slot`. The result is valid only for slots from `executed` + 1 to `executed` + α. */
export function configurationOf(
  { configurations }: Pick<Volatile, 'configurations'>,
  slot: number,
): PlacedConfiguration {
  let found = configurations[0];
  for (const configuration of configurations) if (configuration.from <= slot) found = configuration;
  if (found === undefined) throw new Error('expected at least one configuration, but the node has none');
  return found;
}

/** Returns the configuration of the next slot to execute. */
export function currentConfiguration(volatile: Volatile): PlacedConfiguration {
  return configurationOf(volatile, volatile.executed + 1);
}

/** True if a configuration has been chosen but does not yet apply to the next slot. */
export function hasPendingConfiguration({ configurations, executed }: Volatile): boolean {
  const latest = configurations[configurations.length - 1];
  return latest !== undefined && latest.from > executed + 1;
}

export function isWithinWindow({ volatile, options }: MultiPaxosNode, slot: number): boolean {
  return slot <= volatile.executed + options.alpha;
}

/** True if the leader knows the configuration of `slot` and holds promises from a quorum of that configuration. */
export function mayPropose(node: MultiPaxosNode, slot: number): boolean {
  if (!isWithinWindow(node, slot) && !node.bug('leaves-window')) return false;
  return hasPromises(node, configurationOf(node.volatile, slot));
}

/**
 * True if a phase 1 quorum of the configuration has promised. A promise covers all slots, but it counts towards a
 * configuration's quorum only if the acceptor is a member of that configuration.
 */
export function hasPromises(node: MultiPaxosNode, { members }: PlacedConfiguration): boolean {
  const { role, promises } = node.volatile;
  if (role === 'leader' && node.bug('skips-new-promises')) return true;
  let count = 0;
  for (const member of members) if (promises.includes(member)) count += 1;
  return count >= phase1Quorum(members, node.options);
}

// -- Membership --

/** True if the node is a member of the current configuration or of a pending one. */
export function isMember(id: NodeId, volatile: Volatile): boolean {
  const { from } = currentConfiguration(volatile);
  return volatile.configurations.some((candidate) => candidate.from >= from && candidate.members.includes(id));
}

/**
 * True if the node may run for leader. A former member may do so until it has retired, because it may be the only node
 * that knows about the new configuration.
 */
export function mayCampaign(node: {
  readonly id: NodeId;
  readonly durable: Pick<DeepReadonly<MultiPaxosDurable>, 'retired'>;
  readonly volatile: Volatile;
}): boolean {
  const { id, durable, volatile } = node;
  if (isMember(id, volatile)) return true;
  return isFormer(id, volatile) && durable.retired < currentConfiguration(volatile).from;
}

function isFormer(id: NodeId, { configurations }: Volatile): boolean {
  return configurations.some(({ members }) => members.includes(id));
}

/**
 * Returns the recipients of the leader's heartbeats: the members of the previous, current and pending configurations.
 */
export function heartbeatRecipients({ id, volatile }: MultiPaxosNode): NodeId[] {
  const found: NodeId[] = [];
  for (const { members } of volatile.configurations) {
    for (const member of members) if (member !== id && !found.includes(member)) found.push(member);
  }
  return found;
}

/**
 * True if a quorum of the current configuration has executed every slot before the configuration's first slot. Those
 * members then hold the earlier state in a snapshot (see `takeSnapshot`) and no longer depend on the old members.
 */
export function isSettled({ id, volatile, options }: MultiPaxosNode): boolean {
  const { from, members } = currentConfiguration(volatile);
  if (from === 1) return true;
  let count = 0;
  for (const member of members) {
    const executed = member === id ? volatile.executed : (volatile.executedBy.get(member) ?? 0);
    if (executed >= from - 1) count += 1;
  }
  return count >= phase2Quorum(members, options);
}

/**
 * Retires a former member once the new configuration has settled.
 *
 * @param settled The first slot of the settled configuration, as reported in the leader's heartbeat.
 */
export function retireIfNotNeeded(node: MultiPaxosNode, settled: number): void {
  const { id, durable, volatile } = node;
  const { from } = currentConfiguration(volatile);
  if (from > settled || durable.retired >= from || isMember(id, volatile) || !isFormer(id, volatile)) return;
  durable.retired = from;
  node.mark('retired', { from });
}

// -- Reconfiguration --

/**
 * Executes a reconfiguration command. The new configuration takes effect α slots after `slot`.
 *
 * @returns false, and changes nothing, if another configuration is still pending. This limits a node to three stored
 *   configurations.
 */
export function placeConfiguration(node: MultiPaxosNode, slot: number, members: readonly NodeId[]): boolean {
  const { volatile, options } = node;
  const { configurations } = volatile;
  const latest = configurations[configurations.length - 1];
  if (latest !== undefined && latest.from > slot) return false;
  const from = slot + (node.bug('reconfigures-at-once') ? 1 : options.alpha);
  volatile.configurations = [...configurations, { from, members: [...members] }];
  node.mark('placed-configuration', { from, members: [...members] });
  // Treat the new members as having just replied, so that their `checkQuorum` timeout starts now.
  for (const member of members) if (member !== node.id) volatile.heardAt.set(member, node.monotonic());
  return true;
}

/** Discards configurations older than the previous one. */
export function forgetConfigurations({ volatile }: MultiPaxosNode): void {
  const { configurations, executed } = volatile;
  const third = configurations[2];
  if (third !== undefined && third.from <= executed + 1) volatile.configurations = configurations.slice(1);
}

export function copyOfConfigurations(
  configurations: DeepReadonly<readonly PlacedConfiguration[]>,
): PlacedConfiguration[] {
  return configurations.map(({ from, members }) => ({ from, members: [...members] }));
}
