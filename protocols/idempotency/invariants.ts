import { invariant, ms, type Invariant, type Micros } from '../../engine/index.js';
import { forgetOldest, getOrInsert } from '../parts/maps.js';
import type { Idempotency } from './shape.js';

interface Memory {
  readonly reports: Map<string, number>;
  /** The executions of each key that may have had an effect, by the request that created their record. */
  readonly executions: Map<string, Map<string, { readonly node: string; readonly createdAt: Micros }>>;
}

const KEYS_MAX = 1_000;
const EXECUTIONS_PER_KEY_MAX = 8;

/** A takeover continues the execution that it takes over, so it is the backend that must apply the two only once. */
export const atMostOnce: Invariant<Idempotency> = invariant({
  name: 'At Most Once',
  says: 'Until a key expires, the servers together execute it at most once, apart from attempts that had no effect.',
  source: 'Jena and Dalal, The Idempotency-Key HTTP Header Field, IETF draft 07, section 2.6',
  memory: (): Memory => ({ reports: new Map(), executions: new Map() }),
  afterStep(memory, { id, options, volatile: { reports, latest } }) {
    const isNew = memory.reports.get(id) !== reports;
    memory.reports.set(id, reports);
    if (!isNew || latest === null) return null;
    const { key, sequence, creator, createdAt, stage } = latest;
    const name = key.startsWith('session/') ? `${key}/${sequence}` : key;
    const executions = getOrInsert(memory.executions, name, () => new Map(), KEYS_MAX);
    if (stage === 'started') executions.set(creator, { node: id, createdAt });
    if (stage === 'failed') executions.delete(creator);
    forgetOldest(executions, EXECUTIONS_PER_KEY_MAX);
    if (stage !== 'ok') return null;
    for (const [other, { node, createdAt: then }] of executions) {
      if (other !== creator && Math.abs(createdAt - then) < ms(options.ttlMs))
        return `${name} was executed twice: by ${node} for the request ${other}, and by ${id} for ${creator}`;
    }
    return null;
  },
  vacuous: ({ executions }) => (executions.size === 0 ? 'no request with a key was executed' : null),
});
