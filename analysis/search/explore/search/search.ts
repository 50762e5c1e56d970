import type { TransitionSystem } from '../transition-system.js';
import { Coordinator, execute, MEMORY_BYTES_DEFAULT } from './coordinator.js';
import type { Interruption, SearchOptions, SearchProgress, SearchResult } from './search-types.js';
import { Searcher } from './searcher.js';
import { VisitedSet } from './visited-set.js';

/**
 * Searches a model's states in the calling thread. Each call of `next` does a slice of the work and reports the
 * progress. `next('time')` or `next('aborted')` ends the search with the verdict `undecided`.
 */
export function* search<Step, Violation>(
  system: TransitionSystem<Step, Violation>,
  options: SearchOptions = {},
): Generator<SearchProgress, SearchResult<Step, Violation>, Interruption | undefined> {
  const searcher = new Searcher<unknown, unknown>(
    system,
    new VisitedSet(options.memoryBytesMax ?? MEMORY_BYTES_DEFAULT),
  );
  const run = new Coordinator(1, options).run();
  let request = run.next();
  while (request.done !== true) {
    const { value } = request;
    request = run.next(Array.isArray(value) ? value.map((call) => execute(searcher, call)) : yield value);
  }
  return request.value as SearchResult<Step, Violation>;
}
