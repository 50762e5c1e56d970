import type { PlantedBug } from '../../engine/index.js';
import type { ChangRoberts } from './shape.js';

export const bugs: { readonly [K in ChangRoberts['bugs']]: PlantedBug } = {
  'forwards-smaller': {
    summary: 'Processes forward every number, including those smaller than their own, so every process is elected.',
    property: 'the maximum leads',
    source: 'Chang, Roberts 1979: a process discards numbers smaller than its own',
    scenario: 'chang-roberts/random-placement',
  },
  'prefers-smaller': {
    summary: 'The comparison is reversed, so the smallest number wins.',
    property: 'the maximum leads',
    source: 'Chang, Roberts 1979, with the comparison reversed',
    scenario: 'chang-roberts/random-placement',
  },
  'sleeper-swallows': {
    summary: 'A process that has not started drops a smaller number without sending its own, so the election stalls.',
    property: 'everybody learns',
    source: 'Chang, Roberts 1979: a process that has not started replaces a smaller number with its own',
    scenario: 'chang-roberts/one-starter',
  },
};
