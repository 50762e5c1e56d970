import type { DeepReadonly, NodeId } from '../../engine/index.js';
import type { Configuration, Entry, PlacedConfiguration, RaftNode } from './shape.js';

/*
 * Cluster membership. A configuration is a log entry, and a server uses the latest configuration in its log, whether or
 * not that entry is committed (thesis, 4.1; paper, section 6). Appending an entry may therefore activate a new
 * configuration, and truncating the log may restore an old one. `volatile.configurations` caches these entries, so that
 * the log need not be searched.
 */

// -- The current configuration --

export function configuration(node: RaftNode): DeepReadonly<Configuration> {
  return latestConfiguration(node).configuration;
}

export function latestConfiguration({ volatile }: RaftNode): DeepReadonly<PlacedConfiguration> {
  const latest = volatile.configurations.at(-1);
  if (latest === undefined) throw new Error('expected at least one configuration, but the server has none');
  return latest;
}

/** True if the server is a voter in C_new, or in C_old during joint consensus. */
export function isVoter({ voters, oldVoters }: DeepReadonly<Configuration>, server: NodeId): boolean {
  return voters.includes(server) || (oldVoters !== null && oldVoters.includes(server));
}

/**
 * Returns true if this server may start an election. Voters may do so, but learners may not. A server that the latest
 * configuration removes may still campaign until that configuration is committed (thesis, 4.2.2), because the old
 * voters may need it as their leader.
 */
export function mayCampaign({ id, volatile }: RaftNode): boolean {
  const { configurations, commitIndex } = volatile;
  for (let position = configurations.length - 1; position >= 0; position -= 1) {
    const { index, configuration } = configurations[position] as PlacedConfiguration;
    if (isVoter(configuration, id)) return true;
    if (index <= commitIndex) return false;
  }
  return false;
}

// -- Tracking changes to the log --

/** Rebuilds the list of configurations at start-up from the snapshot (or the options) and the log. */
export function restoreConfigurations(node: RaftNode): void {
  const { durable, volatile } = node;
  volatile.configurations = [
    durable.snapshot === null ? firstConfiguration(node) : copyOfPlaced(durable.snapshot.configuration),
  ];
  for (const entry of durable.log) addConfiguration(node, entry);
  updateOthers(node);
}

/**
 * Deviation: every server reads the initial configuration from its options. In the thesis (4.4), it is the first entry
 * in one server's log.
 */
function firstConfiguration({ options, members }: RaftNode): PlacedConfiguration {
  // Share the `members` array. With 5,000 servers, a copy would cost 40 KB per server.
  const voters = options.voters.length === 0 ? members : ([...options.voters] as NodeId[]);
  return { index: 0, configuration: { voters, oldVoters: null, learners: [] } };
}

/** Call after appending `entry` to the log. */
export function noteAppended(node: RaftNode, entry: Entry): void {
  if (addConfiguration(node, entry)) updateOthers(node);
}

/** Call after removing the entries from `index` onwards. */
export function noteTruncated(node: RaftNode, index: number): void {
  const { configurations } = node.volatile;
  let changed = false;
  while (configurations.length > 1 && latestConfiguration(node).index >= index) {
    configurations.pop();
    changed = true;
  }
  if (changed) updateOthers(node);
}

/**
 * Returns the configuration that was in effect at `index`, for use in a snapshot that ends at that index. Also discards
 * all earlier configurations, because truncating the log can no longer bring them back.
 */
export function configurationAt(node: RaftNode, index: number): PlacedConfiguration {
  const { configurations } = node.volatile;
  while (configurations.length > 1 && (configurations[1]?.index ?? Infinity) <= index) configurations.shift();
  return copyOfPlaced(configurations[0] as PlacedConfiguration);
}

/** Call after a snapshot with this configuration has replaced the log up to `lastIncludedIndex`. */
export function installConfiguration(
  node: RaftNode,
  placed: DeepReadonly<PlacedConfiguration>,
  lastIncludedIndex: number,
): void {
  const { volatile } = node;
  const later = volatile.configurations.filter(({ index }) => index > lastIncludedIndex);
  volatile.configurations = [copyOfPlaced(placed), ...later];
  updateOthers(node);
}

/**
 * Caches the entry's configuration. Returns false if the entry is not a configuration, or if it is already cached
 * because the log overlaps the snapshot.
 */
function addConfiguration({ volatile }: RaftNode, { index, command }: Entry): boolean {
  if (command.op !== 'configuration') return false;
  const { configurations } = volatile;
  if ((configurations[configurations.length - 1]?.index ?? 0) >= index) return false;
  configurations.push(copyOfPlaced({ index, configuration: command.configuration }));
  return true;
}

/** Copies a configuration. The log, the snapshot and the volatile state must not share objects. */
export function copyOfPlaced({ index, configuration }: DeepReadonly<PlacedConfiguration>): PlacedConfiguration {
  const { voters, oldVoters, learners } = configuration;
  return {
    index,
    configuration: {
      voters: [...voters],
      oldVoters: oldVoters === null ? null : [...oldVoters],
      learners: [...learners],
    },
  };
}

/** Recomputes `volatile.others` after the configuration or the set of servers that are catching up has changed. */
export function updateOthers(node: RaftNode): void {
  const { id, volatile } = node;
  const { voters, oldVoters, learners } = configuration(node);
  const catchingUp = Object.keys(volatile.change?.catchingUp ?? {}) as NodeId[];
  const all = new Set([...voters, ...(oldVoters ?? []), ...learners, ...catchingUp]);
  all.delete(id);
  volatile.others = [...all];
}
