import {
  invariant,
  ms,
  type Invariant,
  type Micros,
  type NodeId,
  type NodeView,
  type World,
} from '../../engine/index.js';
import { compareBallots } from '../parts/ballot.js';
import { includes, NOTHING_SEEN, sameDot, showDot, withDot, type Dot } from '../parts/causal-context.js';
import { sameValue, showValue } from '../parts/values.js';
import type { Tagged } from './crdts/dot-store.js';
import { covers, valuesOf } from './replica.js';
import type { Change, MultiSite, Replica } from './shape.js';

type View = NodeView<MultiSite>;

interface Memory {
  /** The number of each site's latest change. */
  readonly noted: Map<NodeId, number | undefined>;
  /** The keys that the current step changed. */
  changed: readonly string[];
  /** By key, the adds and writes that no later update has observed. */
  readonly unobserved: Map<string, Tagged[]>;
  /** The updates of the last `settleMs`, oldest first. */
  readonly recent: { readonly at: Micros; readonly key: string; readonly dot: Dot }[];
  /** The highest epoch number, and the time at which a site first reached it. */
  epoch: { readonly number: number; readonly at: Micros };
  hasCompared: boolean;
}

const shared = {
  memory: (): Memory => ({
    noted: new Map(),
    changed: [],
    unobserved: new Map(),
    recent: [],
    epoch: { number: 0, at: -Infinity },
    hasCompared: false,
  }),
  note(memory: Memory, { id, options, durable, volatile: { lastChange } }: View, { now }: World<MultiSite>): void {
    const number = durable.data.epoch?.number ?? 0;
    if (number > memory.epoch.number) memory.epoch = { number, at: now };
    const change = lastChange?.number === memory.noted.get(id) ? null : lastChange;
    memory.noted.set(id, lastChange?.number);
    memory.changed = change?.keys ?? [];
    if (!change?.issued) return;
    const key = change.keys[0]!;
    noteUpdate(memory, key, durable.data.replicas.get(key)!, change.issued);
    memory.recent.push({ at: now, key, dot: change.issued.dot });
    while (memory.recent[0]!.at < now - ms(options.settleMs ?? 0)) memory.recent.shift();
  },
};

function noteUpdate(memory: Memory, key: string, { kind }: Replica, issued: NonNullable<Change['issued']>): void {
  if (kind !== 'set' && kind !== 'mv-register') return;
  const { update, dot, observed } = issued;
  const value = 'value' in update ? update.value : `the deletion at index ${update.index}`;
  const isReplaced = (old: Tagged): boolean =>
    includes(observed, old.dot) && (kind === 'mv-register' || sameValue(old.value, value));
  // A dot is used again if a crash undid its first update before that update was synced, sent or acknowledged.
  const kept = (memory.unobserved.get(key) ?? []).filter((old) => !isReplaced(old) && !sameDot(old.dot, dot));
  memory.unobserved.set(key, kind === 'set' && update.op === 'remove' ? kept : [...kept, { dot, value }]);
}

const noLostUpdate: Invariant<MultiSite> = invariant({
  name: 'No Lost Update',
  says: 'A site keeps every add to a set, and every write to a register, until an update that observed it replaces it.',
  source: 'Shapiro et al. 2011: the multi-value register, and the observed-remove set of section 3.3.5',
  ...shared,
  disabled: ({ conflicts }) => (conflicts === 'last-writer-wins' ? 'options.conflicts is "last-writer-wins"' : null),
  vacuous: ({ unobserved }) => (unobserved.size > 0 ? null : 'no set or register was updated'),
  afterStep({ changed, unobserved }, { id, durable }) {
    for (const key of changed) {
      const { kind, state, seen } = durable.data.replicas.get(key)!;
      if (kind !== 'set' && kind !== 'mv-register') continue;
      const isLost = ({ dot }: Tagged) => includes(seen, dot) && !state.tagged.some((one) => sameDot(one.dot, dot));
      const lost = unobserved.get(key)?.find(isLost);
      if (lost === undefined) continue;
      return `${id} dropped ${showValue(lost.value)} (${showDot(lost.dot)}) from ${key}, but no update had observed it`;
    }
    return null;
  },
});

const strongConvergence: Invariant<MultiSite> = invariant({
  name: 'Strong Convergence',
  says: 'Sites of one epoch that have received the same updates to a key hold the same value.',
  source: 'Shapiro et al., Conflict-free Replicated Data Types, SSS 2011',
  ...shared,
  vacuous: ({ hasCompared }) => (hasCompared ? null : 'no two sites received the same updates to a key'),
  afterStep(memory, { id, durable: { data } }, world) {
    for (const key of memory.changed) {
      const own = data.replicas.get(key)!;
      for (const other of world.nodes) {
        if (other.id === id || !other.up || compareBallots(other.durable.data.epoch, data.epoch) !== 0) continue;
        const theirs = other.durable.data.replicas.get(key);
        if (theirs === undefined || !sameValue(theirs.seen, own.seen)) continue;
        memory.hasCompared = true;
        if (sameValue(valuesOf(own), valuesOf(theirs))) continue;
        return `after the same updates, ${key} is ${shown(own)} at ${id} and ${shown(theirs)} at ${other.id}`;
      }
    }
    return null;
  },
});

function shown(replica: Replica): string {
  return valuesOf(replica).map(showValue).join(' or ');
}

const eventualDelivery: Invariant<MultiSite> = invariant({
  name: 'Eventual Delivery',
  says: 'At the end, all running sites have the same epoch and updates, apart from those of the last settleMs.',
  source: 'Shapiro et al., Conflict-free Replicated Data Types, SSS 2011',
  ...shared,
  disabled: ({ settleMs }) => (settleMs === null ? 'options.settleMs is null' : null),
  vacuous: whyUnsettled,
  afterStep: () => null,
  allowsEarlyEnd: true,
  atEnd(memory, world) {
    if (whyUnsettled(memory, world) !== null) return null;
    const running = world.nodes.filter(({ up }) => up);
    for (const from of running) {
      for (const to of running) {
        const gap = gapBetween(memory, from, to, world.now - ms(to.options.settleMs!));
        if (gap !== null) return gap;
      }
    }
    return null;
  },
});

function whyUnsettled({ epoch, recent }: Memory, { nodes, now }: World<MultiSite>): string | null {
  const running = nodes.filter(({ up }) => up);
  if (running.length < 2) return 'fewer than two sites were up at the end';
  if (recent.length === 0) return 'no key was updated';
  return now - epoch.at < ms(running[0]!.options.settleMs!) ? 'a site took over during the last settleMs' : null;
}

function gapBetween({ recent }: Memory, from: View, to: View, dueAt: Micros): string | null {
  const { epoch, replicas } = to.durable.data;
  if (compareBallots(from.durable.data.epoch, epoch) > 0) return `${to.id} never joined the epoch of ${from.id}`;
  for (const [key, { seen }] of from.durable.data.replicas) {
    const excused = recent
      .filter((update) => update.key === key && update.at >= dueAt)
      .reduce((all, { dot }) => withDot(all, dot), replicas.get(key)?.seen ?? NOTHING_SEEN);
    if (!covers(excused, seen)) return `${to.id} never received an update to ${key} that ${from.id} has`;
  }
  return null;
}

export const invariants: readonly Invariant<MultiSite>[] = [noLostUpdate, strongConvergence, eventualDelivery];
