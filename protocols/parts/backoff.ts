import { ms, pow, type Micros, type Node } from '../../engine/index.js';

export interface BackoffOptions {
  /** The pause before the first retry, in milliseconds. Each further retry doubles it. With 0, there is no pause. */
  backoffMs: number;
  /** The longest pause before a retry, in milliseconds. */
  backoffMsMax: number;
  /**
   * `full` draws the pause from zero to its nominal value, `equal` from half of that value, and `none` does not draw.
   */
  jitter: 'none' | 'equal' | 'full';
}

/**
 * Returns the pause before a retry: capped exponential backoff, with jitter so that requests that failed together do
 * not return together. With `backoffMs: 100`, the pause before the third retry is 400 ms without jitter, 200 to 400 ms
 * with equal jitter, and 0 to 400 ms with full jitter.
 * @param earlierRetries the number of times that the request has already been retried
 */
export function backoff(
  { options, random }: { readonly options: Readonly<BackoffOptions>; readonly random: Node['random'] },
  earlierRetries: number,
): Micros {
  const { backoffMs, backoffMsMax, jitter } = options;
  if (backoffMs === 0) return 0;
  const ceiling = ms(Math.min(backoffMsMax, backoffMs * pow(2, earlierRetries)));
  if (jitter === 'none') return ceiling;
  const floor = jitter === 'equal' ? ceiling / 2 : 0;
  return Math.round(floor + random.unit('jitter') * (ceiling - floor));
}
