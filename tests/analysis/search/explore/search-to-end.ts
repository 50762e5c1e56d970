import { search } from '../../../../analysis/search/explore/search/search.js';

/** Runs `search` without pausing. */
export function searchToEnd<Step, Violation>(...[system, options = {}]: Parameters<typeof search<Step, Violation>>) {
  const slices = search(system, options);
  for (;;) {
    const slice = slices.next();
    if (slice.done === true) return slice.value;
  }
}
