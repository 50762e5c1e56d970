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

/** The protocols that only measure the search. Move one to the list above before you tune on it. */
export const HELD_OUT_DRAFTS: readonly string[] = [
  'bookkeeper',
  'cache-leases',
  'fast-paxos',
  'lease-raft',
  'vertical-paxos',
];

/** The protocols with liveness bugs on which the checks for stalls were tuned. */
export const LIVENESS_TUNING_DRAFTS: readonly string[] = ['shards', 'small-raft', 'xa'];

/** The protocols that only measure the checks for stalls. Move one to the list above before you tune on it. */
export const LIVENESS_HELD_OUT_DRAFTS: readonly string[] = ['durable-vr', 'lock-queue', 'sequence-paxos'];

/** Returns the path of a draft's scenario from the root of the repository. */
export function scenarioFileOf(draft: string): string {
  return `bench/first-drafts/${draft}/scenario.ts`;
}
