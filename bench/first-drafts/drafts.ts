/** The protocols on which the search was tuned. Each name is a folder beside this file. */
export const TUNING_DRAFTS: readonly string[] = [
  'caspaxos',
  'chain',
  'epaxos',
  'hermes',
  'isr',
  'pacifica',
  'percolator',
  'reconfig',
  'snapshot-paxos',
];

/** The validation set: it was set aside, but has since influenced decisions about the search. */
export const HELD_OUT_DRAFTS: readonly string[] = [
  'bookkeeper',
  'cache-leases',
  'fast-paxos',
  'lease-raft',
  'vertical-paxos',
];

/** Protocols other than key-value stores, which only measure the search. They were measured once. */
const SERVICES_HELD_OUT_DRAFTS: readonly string[] = ['deduplicating-queue', 'id-allocator', 'job-leases'];

/** More protocols with safety bugs from public reports, which only measure the search. Do not tune on them. */
const REPORTS_HELD_OUT_DRAFTS: readonly string[] = ['config-watch', 'image-registry', 'login-sessions'];

/** The protocols with liveness bugs on which the checks for stalls were tuned. */
export const LIVENESS_TUNING_DRAFTS: readonly string[] = ['shards', 'small-raft', 'xa'];

/** The protocols that only measure the checks for stalls. Move one to the list above before you tune on it. */
export const LIVENESS_HELD_OUT_DRAFTS: readonly string[] = ['durable-vr', 'lock-queue', 'sequence-paxos'];

/** Liveness bugs in other shapes of system: without clients, with transactions, and with unequal roles. */
const SHAPES_TUNING_DRAFTS: readonly string[] = ['gossip', 'intents', 'regions'];

/** One more protocol of each shape, which only measures the search. Move one to the list above before you tune on it. */
const SHAPES_HELD_OUT_DRAFTS: readonly string[] = ['leader-latch', 'row-locks', 'auto-failover'];

/** The protocols on which the search for bugs in changes of membership was tuned. */
const MEMBERSHIP_TUNING_DRAFTS: readonly string[] = ['changing-raft'];

/** The protocols that only measure that search. Move one to the list above before you tune on it. */
const MEMBERSHIP_HELD_OUT_DRAFTS: readonly string[] = ['apply-time-raft', 'moving-paxos'];

/** The protocols with `onDisk` on which the search for bugs in storage was tuned. */
export const STORAGE_TUNING_DRAFTS: readonly string[] = ['segmented-raft', 'table-store'];

/** The protocols that only measure that search. Move one to the list above before you tune on it. */
export const STORAGE_HELD_OUT_DRAFTS: readonly string[] = ['checkpoint-store', 'mirrored-log'];

/** Bugs that need a late rare message, or a race in a deep structure. The search has a run for each kind. */
const RARE_TUNING_DRAFTS: readonly string[] = ['handover', 'file-tree'];

/** The sets by their names on the command line. */
export const DRAFT_SETS: Readonly<Record<string, readonly string[]>> = {
  'held-out': HELD_OUT_DRAFTS,
  tuning: TUNING_DRAFTS,
  'services-held-out': SERVICES_HELD_OUT_DRAFTS,
  'reports-held-out': REPORTS_HELD_OUT_DRAFTS,
  'liveness-held-out': LIVENESS_HELD_OUT_DRAFTS,
  'liveness-tuning': LIVENESS_TUNING_DRAFTS,
  'shapes-held-out': SHAPES_HELD_OUT_DRAFTS,
  'shapes-tuning': SHAPES_TUNING_DRAFTS,
  'membership-held-out': MEMBERSHIP_HELD_OUT_DRAFTS,
  'membership-tuning': MEMBERSHIP_TUNING_DRAFTS,
  'storage-held-out': STORAGE_HELD_OUT_DRAFTS,
  'storage-tuning': STORAGE_TUNING_DRAFTS,
  'rare-tuning': RARE_TUNING_DRAFTS,
};

const YAML_DRAFTS: readonly string[] = [
  ...SERVICES_HELD_OUT_DRAFTS,
  ...REPORTS_HELD_OUT_DRAFTS,
  ...SHAPES_TUNING_DRAFTS,
  ...SHAPES_HELD_OUT_DRAFTS,
  ...MEMBERSHIP_TUNING_DRAFTS,
  ...MEMBERSHIP_HELD_OUT_DRAFTS,
];

/** Returns the path of a draft's scenario from the root of the repository. */
export function scenarioFileOf(draft: string): string {
  return `bench/first-drafts/${draft}/scenario.${YAML_DRAFTS.includes(draft) ? 'yaml' : 'ts'}`;
}
