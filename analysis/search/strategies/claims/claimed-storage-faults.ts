import type { DiskConfig, Fault, Trigger } from '../../../../engine/index.js';
import type { StorageFault } from '../../../../engine/protocol/fault-model.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { REQUEST_PREFIX } from '../../../../engine/protocol/runtime.js';
import { serversOf, trafficOf } from '../../../../harness/search-entry.js';
import type { ProfiledFrame } from '../profiled-frame.js';
import type { Schedule } from '../recipes/recipe.js';
import { storageFaults } from '../storage/storage-faults.js';

/** Returns a schedule in which a storage fault is likely to meet a write, whoever decides when to sync. */
export function claimedStorageFaults(given: ProfiledFrame, claimed: StorageFault): Schedule {
  const { scenario, random, seen } = given;
  const frame = { ...given, nodes: given.nodes.filter((node) => serversOf(scenario).includes(node)) };
  const { faults: episodes = [], disk } = storageFaults(frame, seen.points, claimed);
  // An operating system has its own model of a disk.
  if (nodeKindOf(scenario.protocol).boot !== undefined) return { faults: episodes };
  const faults = needsCrash(claimed) && random.chance(0.5) ? crashesAfterSteps(frame) : episodes;
  return { faults, settings: { disk: { ...diskWith(frame, claimed), ...disk } } };
}

function needsCrash(fault: StorageFault): boolean {
  return fault !== 'slowSyncs' && fault !== 'failedSyncs';
}

/** Crashes a node just after it has handled each kind of event. One of those steps has written, even if writes are rare. */
function crashesAfterSteps({ scenario, random, nodes, labels, begin, end, roundTrip }: ProfiledFrame): Fault[] {
  const requests = trafficOf(scenario).requests.map((request) => REQUEST_PREFIX + request);
  const events: Trigger[] = [
    ...[...new Set([...labels, ...requests])].map((delivered) => ({ delivered })),
    ...(scenario.protocol.marks ?? []).map((mark) => ({ mark })),
  ];
  return random.shuffled(events).flatMap((event): Fault[] => {
    const downtime = random.logUniform(roundTrip / 10, 2 * roundTrip);
    // Some events happen only at the start. The others are spread out, or the crashes would prevent all writes.
    const from = random.chance(0.25) ? begin : random.integer(begin, end);
    const when = { ...event, node: nodes, from, until: end - downtime };
    return from < when.until ? [{ do: 'crash', target: 'subject', when, times: 2, for: downtime }] : [];
  });
}

/** Returns a disk on which a fault can happen, also if the engine makes the syncs or the scenario has its own disk. */
function diskWith({ scenario, allowed, workTime }: ProfiledFrame, claimed: StorageFault): DiskConfig {
  return {
    ...(scenario.disk?.syncLatency === undefined && { syncLatency: { uniform: [0, 2 * workTime] } }),
    ...(scenario.disk === undefined && { loseUnsynced: allowed.disk }),
    ...(needsCrash(claimed) && { loseUnsynced: true }),
    ...(claimed === 'tornWrites' && { torn: 1 }),
    ...(claimed === 'reorderedWrites' && { reorder: 1 }),
  };
}
