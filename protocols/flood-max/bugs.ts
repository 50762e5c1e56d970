import type { PlantedBug } from '../../engine/index.js';
import type { FloodMax } from './shape.js';

export const bugs: { readonly [K in FloodMax['bugs']]: PlantedBug } = {
  'one-round-short': {
    summary: 'Nodes decide one round early, before the maximum has reached the farthest node.',
    property: 'the maximum leads',
    source: 'Lynch 1996, section 4.1: flooding takes as many rounds as the diameter (off by one)',
    scenario: 'flood-max/far-ends',
  },
  'sends-own-only': {
    summary: 'In each round, a node sends its own UID instead of the largest UID it has seen.',
    property: 'the maximum leads',
    source: 'Lynch 1996, section 4.1, with a mistake in the message-generation function',
    scenario: 'flood-max/far-ends',
  },
  'speaks-once': {
    summary: 'The optimised variant sends only in the first round, so larger UIDs learned later are not forwarded.',
    property: 'the maximum leads',
    source: 'Lynch 1996, section 4.1.3: a process sends again whenever its maximum increases',
    scenario: 'flood-max/optimised',
  },
};
