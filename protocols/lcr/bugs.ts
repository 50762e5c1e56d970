import type { PlantedBug } from '../../engine/index.js';
import type { Lcr } from './shape.js';

export const bugs: { readonly [K in Lcr['bugs']]: PlantedBug } = {
  'relays-smaller': {
    summary: 'Smaller UIDs are relayed too, so each UID returns to its owner and every process is elected in round n.',
    property: 'the maximum leads',
    source: 'Lynch 1996, section 3.3: a smaller UID is discarded',
    scenario: 'lcr/random-placement',
  },
  'halts-before-relaying': {
    summary: 'A process halts as soon as it learns the leader, without relaying the report to its neighbour.',
    property: 'everybody learns',
    source: 'Lynch 1996, section 3.3: each process relays the report before it halts',
    scenario: 'lcr/random-placement',
  },
};
