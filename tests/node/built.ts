import type * as Node from '../../api/node.js';

/** `splitbrain/node` as built: it starts its workers from `dist`, so the tests cannot import its sources. */
export const node = (await import(new URL('../../dist/api/node.js', import.meta.url).href)) as typeof Node;
