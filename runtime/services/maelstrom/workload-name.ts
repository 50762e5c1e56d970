/** The name of one of Maelstrom's workloads. */
export type MaelstromWorkload =
  | 'echo'
  | 'unique-ids'
  | 'broadcast'
  | 'g-set'
  | 'g-counter'
  | 'pn-counter'
  | 'lin-kv'
  | 'txn-list-append'
  | 'txn-rw-register'
  | 'kafka';
