import type { FaultModel } from '../../../../engine/protocol/fault-model.js';
import type { Fault, Micros, PartitionShape } from '../../../../engine/index.js';
import { US_PER_SECOND } from '../../../../engine/time.js';
import type { MaelstromSettings } from './options.js';

/** Returns faults that alternate with equally long gaps. Even a short test has one of each kind, and all end by `stop`. */
export function nemesisFaults({ nodes, nemesis, nemesisInterval }: MaelstromSettings, stop: Micros): Fault[] {
  const kinds = nemesis.filter((kind) => kind !== 'partition' || nodes.length > 1);
  if (kinds.length === 0) return [];
  const intervalMax = kinds.length === 1 ? Infinity : stop / (2 * kinds.length);
  const interval = Math.round(Math.min(nemesisInterval * US_PER_SECOND, intervalMax));
  const shapes = partitionShapes(nodes.length);
  const faults: Fault[] = [];
  for (let at = Math.floor(Math.min(interval / 2, stop / 4)); at < stop; at += 2 * interval) {
    const [kind, round] = [kinds[faults.length % kinds.length]!, Math.floor(faults.length / kinds.length)];
    const period = { at, for: Math.min(interval, stop - at) };
    const target = { random: 1 };
    if (kind === 'partition') faults.push({ do: 'partition', shape: shapes[round % shapes.length]!, ...period });
    else if (kind === 'clock') faults.push({ do: 'clock', target, jump: round % 2 === 0 ? -interval : interval, at });
    else faults.push({ do: kind === 'kill' ? 'crash' : 'pause', target, ...period });
  }
  return faults;
}

/** Partitions are the only faults that Maelstrom injects, so a node need not survive others unless the test names them. */
export function nemesisFaultModel({ nemesis }: MaelstromSettings): FaultModel {
  const families = new Set(['partition' as const, ...nemesis.map((kind) => (kind === 'kill' ? 'crash' : kind))]);
  return { families: [...families], duplicates: false, disk: families.has('crash'), permanent: false };
}

function partitionShapes(nodeCount: number): PartitionShape[] {
  return [
    ...(nodeCount > 2 ? [{ halves: true } as const] : []),
    { isolate: { random: 1 } },
    ...(nodeCount > 3 ? [{ ring: 'majorities' } as const] : []),
    ...(nodeCount > 6 ? [{ isolate: { random: Math.floor((nodeCount - 1) / 3) } }] : []),
  ];
}
