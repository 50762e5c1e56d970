import {
  formatDuration,
  invariant,
  ms,
  type Invariant,
  type Micros,
  type NodeView,
  type World,
} from '../../engine/index.js';
import { timeoutMsMin, type Bully } from './shape.js';

type View = NodeView<Bully>;

/** Nodes must settle within this many times the minimum failure-detector timeout (`timeoutMsMin`). */
const SETTLING = 5;

/**
 * Assertion 1 of the paper. With `quorum`, the invariant compares only coordinators and ignores followers. A follower
 * on the minority side of a partition may take a while to learn that its coordinator has stepped down. This is
 * harmless, because the old coordinator has already stopped acting as one.
 */
const oneCoordinator: Invariant<Bully> = invariant({
  name: 'one coordinator',
  isMain: true,
  says: 'Any two nodes in state Normal or Reorganization have the same coordinator.',
  source: 'Garcia-Molina 1982, Assertion 1',
  memory: () => ({ hasCoordinator: false, disagreeSince: null as Micros | null }),
  vacuous: ({ hasCoordinator }) => (hasCoordinator ? null : 'no node had a coordinator'),
  afterStep(memory, node, world) {
    const compared = isCompared(node) ? node : undefined;
    if (compared !== undefined) memory.hasCoordinator = true;
    else if (memory.disagreeSince === null) return null;
    // A node that starts an election may thereby end a disagreement, so the remaining nodes are compared.
    const one = compared ?? world.nodes.find((other) => other.up && isCompared(other));
    const violation = one === undefined ? null : disagreement(one, world);
    if (violation === null) {
      memory.disagreeSince = null;
      return null;
    }
    const allowedMs = allowedDisagreementMs(node, world);
    const explained = node.options.variant === 'textbook' ? `${violation}; ${allowance(node, allowedMs)}` : violation;
    if (allowedMs === 0) return explained;
    memory.disagreeSince ??= world.now;
    return world.now - memory.disagreeSince > ms(allowedMs) ? explained : null;
  },
});

/**
 * In the textbook variant, the winner of every election leads before its announcement has arrived. If n5 replaces the
 * crashed n6, n1 therefore follows n6 for one more message delay. That is harmless while only one node leads.
 */
function allowedDisagreementMs({ options: { variant, handoverMs, callMs } }: View, world: World<Bully>): number {
  if (variant !== 'textbook') return handoverMs;
  const coordinators = world.nodes.filter((node) => node.up && isCoordinator(node));
  return coordinators.length > 1 ? handoverMs : Math.max(handoverMs, callMs);
}

function allowance({ options: { handoverMs } }: View, allowedMs: number): string {
  return `options.${allowedMs === handoverMs ? 'handoverMs' : 'callMs'} allows that for ${allowedMs} ms`;
}

function disagreement(node: View, world: World<Bully>): string | null {
  const { s, c } = node.volatile;
  for (const other of world.nodes) {
    if (other.id === node.id || !other.up || !isCompared(other) || other.volatile.c === c) continue;
    return `${node.id} (${s}) follows ${c}, while ${other.id} (${other.volatile.s}) follows ${other.volatile.c}`;
  }
  return null;
}

function isCompared(node: View): boolean {
  const { s } = node.volatile;
  return node.options.quorum ? isCoordinator(node) : s === 'Normal' || s === 'Reorganization';
}

function isCoordinator({ id, volatile: { s, c } }: View): boolean {
  return s === 'Normal' && c === id;
}

const everybodySettles = atRest('everybody settles', {
  says: 'Some time after the last failure, every live node is in state Normal and has a live coordinator.',
  source: 'Garcia-Molina 1982, Assertion 2',
  broken(view, world) {
    const { s, c } = view.volatile;
    if (s !== 'Normal') return `${view.id} is in state ${s}`;
    return c !== null && world.node(c)?.up === true ? null : `${view.id} follows ${c}, which is down`;
  },
});

const highestLeads = atRest('the highest leads', {
  says: 'Some time after the last failure, the coordinator is the highest live node.',
  source: 'Garcia-Molina 1982, section III: the node with the highest number wins',
  broken(view, world) {
    const highest = view.members.findLast((id) => world.node(id)?.up === true);
    const { c } = view.volatile;
    return c === null || c === highest ? null : `${view.id} follows ${c}, but the higher node ${highest} is up`;
  },
});

interface AtRest {
  readonly says: string;
  readonly source: string;
  /** Returns a violation message for a live node, or null if the node is in the expected state. */
  broken(view: View, world: World<Bully>): string | null;
}

/**
 * Builds a liveness property that is checked at the end of the run. The check applies only if the scenario sets
 * `repairedAfterMs` and the nodes have had enough time to settle since then.
 */
function atRest(name: string, { says, source, broken }: AtRest): Invariant<Bully> {
  return invariant({
    name,
    says,
    source,
    memory: () => null,
    disabled: ({ repairedAfterMs }) => (repairedAfterMs === null ? 'options.repairedAfterMs is not set' : null),
    vacuous: (_, world) => whyNotAtRest(world),
    afterStep: () => null,
    allowsEarlyEnd: true,
    atEnd(_, world) {
      if (whyNotAtRest(world) !== null) return null;
      const up = world.nodes.filter((node) => node.up);
      const since = repairedAt(up[0]!);
      const violation = up.map((node) => broken(node, world)).find((message) => message !== null);
      return violation === undefined
        ? null
        : `${violation}, although there have been no failures since ${formatDuration(since)}`;
    },
  });
}

function repairedAt({ options }: View): Micros {
  return ms(options.repairedAfterMs ?? 0);
}

/**
 * Returns null if the nodes should have settled on a coordinator by the end of the run. Otherwise, returns the reason
 * why the check does not apply.
 */
function whyNotAtRest(world: World<Bully>): string | null {
  const up = world.nodes.filter((node) => node.up);
  const first = up[0];
  if (first === undefined) return 'all nodes were down at the end';
  if (world.now < repairedAt(first) + SETTLING * ms(timeoutMsMin(first)))
    return 'the run ended before the nodes had time to settle';
  return first.options.quorum && 2 * up.length <= first.members.length ? 'no majority was up at the end' : null;
}

export const invariants: readonly Invariant<Bully>[] = [oneCoordinator, everybodySettles, highestLeads];
