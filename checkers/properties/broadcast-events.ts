/** One event of a broadcast trace. Each message has a unique id and is broadcast once. */
export interface BroadcastEvent {
  readonly type: 'broadcast' | 'deliver' | 'crash';
  readonly node: string;
  /** The message id. Omitted for a crash. */
  readonly message?: string;
}

export const BROADCAST_PROPERTIES = [
  'validity',
  'agreement',
  'uniform agreement',
  'integrity',
  'uniform integrity',
  'total order',
  'uniform total order',
  'FIFO order',
  'uniform FIFO order',
  'causal order',
  'uniform causal order',
] as const;

/** The name of a broadcast property. */
export type BroadcastProperty = (typeof BROADCAST_PROPERTIES)[number];
