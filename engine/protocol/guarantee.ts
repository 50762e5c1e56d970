/**
 * The consistency that a protocol promises to its callers. In a composed system, the calls to each part are checked
 * against it, so a bug is found even if the parts in front hide it from clients.
 */
export interface Guarantee {
  /** The level. Levels that depend on a session's order are excluded, because one caller acts for many clients. */
  readonly consistency: 'linearizable' | 'regular' | 'safe';
  /** The name of the data model, such as `kv`. Requests that the model does not define are ignored. */
  readonly model: string;
  /** The number of client sessions whose retries the protocol executes only once. Default 0: every call executes. */
  readonly sessionsMax?: number;
}
