import type { PlantedBug } from '../../engine/index.js';
import type { SplitBrain } from './shape.js';

export const bugs: { readonly [K in SplitBrain['bugs']]: PlantedBug } = {
  'half-is-enough': {
    summary: 'Exactly half of the cluster counts as a quorum, so each half of a four-node cluster can elect a leader.',
    property: 'a majority elects',
    source: 'the standard advice to run an odd number of nodes or add a witness',
    scenario: 'split-brain/even-split',
  },
  'votes-twice': {
    summary: 'A node votes for every candidate that asks, even within the same epoch.',
    property: 'one leader an epoch',
    source: 'Ongaro and Ousterhout 2014, section 5.2: at most one vote per term',
    scenario: 'split-brain/rival-candidates',
  },
  'mounts-without-fencing': {
    summary:
      'The storage checks epochs only on writes, so the old leader can still write after the new leader has read.',
    property: 'no write is lost',
    source: 'Kleppmann 2016: the storage must have seen the new token to refuse the old one',
    scenario: 'split-brain/idle-successor',
  },
};
