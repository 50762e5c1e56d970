import type { TraceEvent } from '../../engine/index.js';

/** Longer chains are truncated, because readers only look at the most recent causes. */
const CHAIN_MAX = 200;

/**
 * Returns the position of an event followed by those of its causes, newest first. A message's send event is always
 * included between its delivery and the sending step, even if the trace links those two directly.
 */
export function causalChain(
  events: readonly TraceEvent[],
  positionOf: (id: number) => number | undefined,
  sends: ReadonlyMap<number, number>,
  at: number,
): readonly number[] {
  const chain: number[] = [];
  let here: number | undefined = at;
  while (here !== undefined && chain.length < CHAIN_MAX) {
    chain.push(here);
    const event: TraceEvent | undefined = events[here];
    if (event === undefined) break;
    const sent: number | undefined =
      event.msg !== undefined && event.kind !== 'send' ? sends.get(event.msg) : undefined;
    const next: number | undefined = sent ?? (event.cause > 0 ? positionOf(event.cause) : undefined);
    // A cause always precedes its effect. Stop otherwise, so that a corrupt trace cannot cause an infinite loop.
    here = next !== undefined && next < here ? next : undefined;
  }
  return chain;
}
