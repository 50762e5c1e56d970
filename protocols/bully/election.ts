import { ms, type NodeId } from '../../engine/index.js';
import { call, end, wait, type Site } from './calls.js';
import type { Calls } from './shape.js';

/** Election(i), step 1: checks whether any higher node is alive. */
export function election(node: Site): void {
  node.mark('election');
  call(node, 'AreYouThere', 'AreYouThere', above(node));
}

/** Halt(i, j): "stop the election procedure, if it is being executed", and wait for further instructions from j. */
export function halt(node: Site, by: NodeId): void {
  end(node);
  Object.assign(node.volatile, { s: 'Election', c: null, h: by, toHalt: [] });
}

/** NewCoordinator(i, j): a node accepts as coordinator only the node that halted it most recently. */
export function newCoordinator(node: Site, from: NodeId): boolean {
  const { s, h } = node.volatile;
  if ((s !== 'Election' || h !== from) && !node.bug('halts-nobody')) return false;
  Object.assign(node.volatile, { s: 'Reorganization', c: from });
  return true;
}

/** Ready(i, j, x). The paper's task description x is not modelled. */
export function ready(node: Site, from: NodeId): boolean {
  if (node.volatile.c !== from || node.volatile.s !== 'Reorganization') return false;
  node.volatile.s = 'Normal';
  return true;
}

/**
 * Check(i): the coordinator verifies that every node follows it. A node that has just recovered has no coordinator, so
 * the coordinator starts a new election to include that node.
 *
 * The check runs on schedule even if another call is in progress, because with `quorum` the lease expires unless a
 * check renews it. For example, suppose a client's `elect` request has just made n2 send AreYouThere to n3. The check
 * can safely replace that call, because the check also contacts n3 and starts an election if n3 does not follow n2.
 */
export function check(node: Site): void {
  const { s, c, calls } = node.volatile;
  if (s !== 'Normal' || c !== node.id || node.bug('never-checks')) return;
  if (calls !== null && node.bug('forgets-next-check')) return;
  call(node, 'AreYouNormal', 'AreYouNormal', node.peers);
}

/** Continues the election after a call has completed or timed out. */
export function continueElection(node: Site, calls: Calls): void {
  switch (calls.phase) {
    case 'AreYouThere':
      return calls.yes.length > 0 ? undefined : haltAllBelow(node); // A live higher node will run the election.
    case 'Halt':
      node.volatile.up.push(...calls.yes);
      return haltNext(node);
    case 'Lease':
      return lead(node);
    case 'NewCoordinator':
      if (!allAccepted(node, calls)) return election(node);
      return call(node, 'Ready', 'Ready', node.volatile.up);
    case 'Ready':
      return allAccepted(node, calls) ? finishReorganization(node) : election(node);
    case 'AreYouNormal':
      return finishCheck(node, calls);
    case 'IsCoordinatorThere':
    case 'Election':
    case 'Announcement':
      return; // These phases are handled in protocol.ts, which covers both variants.
  }
}

/** Election(i), step 2: halts all lower nodes. */
function haltAllBelow(node: Site): void {
  const lower = node.bug('halts-lowest-first') ? below(node) : below(node).reverse();
  const halts = !node.bug('halts-nobody');
  Object.assign(node.volatile, { s: 'Election', h: node.id, c: null });
  Object.assign(node.volatile, halts ? { up: [], toHalt: lower } : { up: lower, toHalt: [] });
  haltNext(node);
}

/**
 * Halts the lower nodes one at a time, from highest to lowest. The order matters: the next-highest node may be running
 * a rival election, and halting it first stops it from recruiting followers. A Halt that the rival has already sent can
 * then only delay this election.
 */
function haltNext(node: Site): void {
  const next = node.volatile.toHalt.shift();
  if (next !== undefined) return call(node, 'Halt', 'Halt', [next]);
  if (!hasQuorum(node, node.volatile.up)) return stepDown(node, 'no quorum');
  if (node.options.quorum) wait(node, 'Lease', leaseMs(node));
  else lead(node);
}

/** Election(i), step 3: announces this node as the new coordinator. */
function lead(node: Site): void {
  Object.assign(node.volatile, { s: 'Reorganization', c: node.id });
  call(node, 'NewCoordinator', 'NewCoordinator', node.volatile.up);
}

/** Election(i), step 4: returns to normal operation. */
function finishReorganization(node: Site): void {
  node.volatile.s = 'Normal';
  node.mark('became-coordinator', { up: node.volatile.up });
  node.setTimer('check', ms(node.options.checkMs));
}

function finishCheck(node: Site, { no, yes }: Calls): void {
  if (!hasQuorum(node, yes)) return stepDown(node, 'no quorum');
  if (no.length === 0) return node.setTimer('check', ms(node.options.checkMs));
  // The coordinator's lease is valid only while a majority follows it. The new election will halt those followers, so
  // step down first.
  if (node.options.quorum) stepDown(node, 'not all are normal');
  election(node);
}

/**
 * The reasons for stepping down. The keys are recorded in the trace and affect its hash, whereas the explanations are
 * only displayed.
 */
const STEP_DOWN_EXPLANATIONS = {
  'no quorum': 'it no longer has the support of a majority',
  'not all are normal': 'a node does not follow it, so a new election is needed',
};

/** Gives up the coordinator role. The next timeout starts a new election. */
function stepDown(node: Site, why: keyof typeof STEP_DOWN_EXPLANATIONS): void {
  if (node.volatile.s === 'Normal') node.mark('stepped-down', { why }, STEP_DOWN_EXPLANATIONS[why]);
  Object.assign(node.volatile, { s: 'Election', c: null });
}

/**
 * True if every halted node has responded with yes. The paper restarts the election if a node refuses or has failed.
 */
function allAccepted(node: Site, { yes }: Calls): boolean {
  return yes.length === node.volatile.up.length;
}

function hasQuorum(node: Site, followers: readonly NodeId[]): boolean {
  return !node.options.quorum || 2 * (followers.length + 1) > node.members.length;
}

/**
 * Returns the longest time for which a previous coordinator may still believe that it leads. The time is measured from
 * the start of the last check in which that coordinator reached a majority. It is the sum of the duration of that
 * check, the interval until the next check, and the timeout of the next check, plus 10% for clock drift.
 */
function leaseMs({ options: { checkMs, callMs } }: Site): number {
  return Math.ceil((checkMs + 2 * callMs) * 1.1);
}

/** Returns the nodes with a higher priority than this node. Priority increases with the position in `members`. */
export function above(node: Site): NodeId[] {
  return node.members.slice(node.members.indexOf(node.id) + 1);
}

export function below(node: Site): NodeId[] {
  return node.members.slice(0, node.members.indexOf(node.id));
}
