import type { PlantedBug } from '../../engine/index.js';
import type { Caching } from './shape.js';

export const bugs: { readonly [K in Caching['bugs']]: PlantedBug } = {
  'fills-without-lease': {
    summary: 'The cache accepts a value that was read from the store before the key was invalidated (a stale set).',
    property: 'linearizable',
    source: 'Nishtala et al. 2013, section 3.2.1: stale sets',
    scenario: 'caching/stale-fill',
  },
  'deletes-before-writing': {
    summary: 'A write invalidates the cache before updating the store, so a reader can cache the old value in between.',
    property: 'linearizable',
    source: 'Microsoft, Cloud Design Patterns, Cache-Aside: update the data store before removing the item',
    scenario: 'caching/stale-fill',
  },
  'updates-instead-of-deleting': {
    summary:
      'A write updates the cache instead of invalidating it, so two concurrent writes can reach the cache in the ' +
      'wrong order.',
    property: 'linearizable',
    source: 'Nishtala et al. 2013, section 2: deletes are idempotent, updates are not',
    scenario: 'caching/two-writers',
  },
  'leases-begin-anew': {
    summary: 'The cache reuses lease numbers after a restart.',
    property: 'linearizable',
    source: 'Saltzer, Reed and Clark 1984: duplicates are detected by sequence number',
    scenario: 'caching/cache-restart',
  },
  'evicts-what-is-unsaved': {
    summary: 'A write-back cache evicts a dirty entry without flushing it to the store.',
    property: 'linearizable',
    source:
      'Hennessy and Patterson, Computer Architecture, appendix B: a dirty block is written back when it is replaced',
    scenario: 'caching/write-back',
  },
};
