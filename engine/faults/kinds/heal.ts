import type { NetworkFaultKind } from '../fault-kind.js';
import { endPartition, UNNAMED_PARTITION } from './partition.js';

/** Heals the named partition, or all partitions if no name is given. */
export const heal: NetworkFaultKind<{ readonly name?: string }> = {
  family: 'partition',
  fields: { name: { type: 'name', description: 'The name of the partition to heal. Default: all partitions' } },
  repairs: true,
  undoes: ({ name }, earlier) =>
    earlier.do === 'partition' && (name === undefined || name === (earlier.name ?? UNNAMED_PARTITION)),
  prepare: ({ name }) => ({
    sentence: name === undefined ? 'all partitions heal' : `partition ${name} heals`,
    endpoints: [],
    resolved: {},
    begin(event, run) {
      for (const active of [...run.links.partitions]) {
        if (name === undefined || active.name === name) endPartition(active, event, run);
      }
      return null;
    },
  }),
};
