import type { Distribution } from '../../random/distribution.js';
import type { DiskDamage } from '../fault-controls.js';
import type { NodeFaultKind } from '../fault-kind.js';

type DiskFault = {
  readonly how: DiskDamage | 'full' | 'slow';
  /**
   * The field of the durable state to damage. If the field is an array, one of its elements is damaged. Default: a
   * random field.
   */
  readonly field?: string;
  /** True if the node's checksum detects the damage. Default true. */
  readonly noticed?: boolean;
  readonly syncLatency?: Distribution;
};

/** The values of `how`, in the order from which the planners draw. */
export const DISK_FAULTS = ['slow', 'corrupt', 'full', 'unreadable', 'misdirected'] as const;
const SLOW_SYNC: Distribution = { constant: 100_000 };

/** Damages the node's disk, fills it, or slows down its syncs. */
export const disk: NodeFaultKind<DiskFault> = {
  family: 'disk',
  fields: {
    how: {
      type: ['corrupt', 'misdirected', 'unreadable', 'full', 'slow'],
      required: true,
      description: 'The kind of disk fault',
    },
    field: { type: 'name', description: 'The field of the durable state to damage. Default: a random field' },
    noticed: { type: 'boolean', description: "Whether the node's checksum detects the damage. Default: true" },
    syncLatency: { type: 'distribution' },
  },
  sentence: ({ how, noticed }, nodes) => `disk of ${nodes} ${how}${noticed === false ? ' (unnoticed)' : ''}`,
  caption: ({ how }, { nodes, isEnd, listed }) =>
    `The disk of ${listed(nodes)} ${isEnd ? 'works again' : `has a fault (${how})`}`,
  lasts: ({ how }) => how === 'full' || how === 'slow',
  disables: ({ how }) => how !== 'slow',
  ignores({ how }) {
    const damagesNothing = (how === 'full' || how === 'slow') && `a ${how} disk damages nothing`;
    return { field: damagesNothing, noticed: damagesNothing, syncLatency: how !== 'slow' && 'it needs how: slow' };
  },
  draw: ({ random }) => ({ how: random.pick(DISK_FAULTS) }),
  begin({ how, field, noticed = true, syncLatency = SLOW_SYNC }, node, event, { lifecycle, layers, noteDataLoss }) {
    if (how === 'full') {
      lifecycle.setFull(node, true, event);
      return layers.add(`full ${node}`, true, (isStillFull, end) => lifecycle.setFull(node, isStillFull === true, end));
    }
    if (how === 'slow') {
      lifecycle.syncs.setSlowSync(node, syncLatency);
      return layers.add(`slow disk ${node}`, syncLatency, (before) =>
        lifecycle.syncs.setSlowSync(node, before ?? null),
      );
    }
    if (lifecycle.spoil(node, how, noticed, event, field)) noteDataLoss(node);
    return null;
  },
};
