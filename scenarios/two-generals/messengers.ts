import { twoGenerals } from '../../protocols/two-generals/protocol.js';
import type { ScenarioDefinition } from '../../harness/schema/scenario.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/**
 * The scenario expects the generals to agree, although they cannot always do so. With three acknowledgements and 20%
 * message loss, about one run in ten (0.8³ · 0.2) ends with one general attacking alone and is reported as a violation.
 */
export const lossyMessengers: ScenarioDefinition = {
  protocol: twoGenerals,
  name: 'two-generals/lossy-messengers',
  summary:
    'Two generals agree to attack. One messenger in five is captured, so in some runs one general attacks alone.',
  teaches:
    'Each acknowledgement makes one general more confident, but neither can ever be certain. Run it with --seeds ' +
    '100: about one run in ten fails, and no number of acknowledgements (--set options.acknowledgements=9) brings ' +
    'that to zero.',
  nodes: ['a', 'b'],
  options: { messengers: 1, acknowledgements: 3 },
  network: { latency: { uniform: ['1ms', '10ms'] }, loss: 0.2 },
  until: '2s',
  swarm: NO_ADDED_FAULTS,
};

export const lastMessenger: ScenarioDefinition = {
  protocol: twoGenerals,
  name: 'two-generals/last-messenger',
  summary: 'Every messenger arrives except the last one, and one general attacks alone.',
  teaches:
    'The sender of the last message cannot know whether it arrived, so he must act the same way in both cases. There ' +
    'is always one message whose loss makes a general attack alone. Adding acknowledgements only moves the problem ' +
    'to the new last message.',
  nodes: ['a', 'b'],
  options: { messengers: 1, acknowledgements: 3 },
  network: { latency: { uniform: ['1ms', '10ms'] } },
  // The order and two acknowledgements have arrived, and the third is in flight.
  faults: [{ do: 'partition', shape: { isolate: 'a' }, when: { delivered: 'Messenger', nth: 3 } }],
  until: '2s',
  expects: { violation: 'coordinated attack' },
};
