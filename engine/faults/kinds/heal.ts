import type { NetworkFaultKind } from '../fault-kind.js';
import { endPartition, UNNAMED_PARTITION } from './partition.js';

type HealFault = { readonly name?: string };

/** Heals the named partition, or all partitions if no name is given. */
export const heal: NetworkFaultKind<HealFault> = {
  family: 'partition',
  fields: { name: { type: 'name', description: 'The name of the partition to heal. Default: all partitions' } },
  repairs: true,
  undoes: heals,
  ignores: (fault, { plan }) => ({ name: !plan.some((other) => heals(fault, other)) && 'no partition has this name' }),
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

function heals({ name }: HealFault, other: { readonly do: string; readonly name?: string }): boolean {
  return other.do === 'partition' && (name === undefined || name === (other.name ?? UNNAMED_PARTITION));
}
