import type { RunPosition } from '../../engine/index.js';
import type { LiveRun } from '../../harness/index.js';

/**
 * Applies again the requests that the branch made at `place` and that only joined the queue of a busy client. They add
 * no event, so the position after them has the same event number as the position before them, and going to that number
 * stops before them. A further action would then start a branch without them.
 */
export function keepQueuedRequests(simulation: LiveRun['simulation'], place: RunPosition): void {
  const { events } = simulation;
  const branch = simulation.branch!.number;
  const requests = simulation.interventions.flatMap(({ afterEvent, afterTime: _, ...action }) =>
    afterEvent === events && action.do === 'request' ? [action] : [],
  );
  for (const request of requests) simulation.intervene(request);
  if (simulation.events === events) return;
  // The last request was sent at once. It has events of its own after `place`, so the user has rewound past it.
  simulation.goTo(place, branch);
  for (const request of requests.slice(0, -1)) simulation.intervene(request);
}
