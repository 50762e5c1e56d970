import { getOrInsert } from '../../../../base/maps.js';
import type { Profile, ProfileQuestion } from '../../../../harness/search-entry.js';
import { ProbeCache, type ProbeContext } from './probe-cache.js';

const caches = new Map<ProfileQuestion<unknown>, ProbeCache<unknown, ProbeContext>>();

/** Answers the judge's questions with a seed's profiling runs. */
export function profileOf(context: ProbeContext): Profile {
  return <Answer>(question: ProfileQuestion<Answer>) => {
    const measure = ({ scenario, probe }: ProbeContext): unknown => question(scenario, probe);
    return getOrInsert(caches, question, () => new ProbeCache(measure)).get(context) as Answer;
  };
}
