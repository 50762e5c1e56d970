import { twoGenerals } from '../../../protocols/two-generals/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';

/**
 * What is expected here is what the generals hope for. Three answers by messengers of whom one in five is caught: one run in
 * ten ends with a lonely attack (0.8³ · 0.2), and is reported as the violation that it is.
 */
export const lossyMessengers: ScenarioDefinition = {
  protocol: twoGenerals,
  name: 'two-generals/lossy-messengers',
  summary: 'Two generals agree to attack. One messenger in five is caught, so in some runs one general attacks alone.',
  teaches:
    'Each answer makes one general surer, and neither of them sure. Run it with --seeds 100: about one run in ten ' +
    'breaks, and no number of answers (--set options.acknowledgements=9) brings that to zero.',
  nodes: ['a', 'b'],
  options: { messengers: 1, acknowledgements: 3 },
  network: { latency: { uniform: ['1ms', '10ms'] }, loss: 0.2 },
  until: '2s',
};

export const lastMessenger: ScenarioDefinition = {
  protocol: twoGenerals,
  name: 'two-generals/last-messenger',
  summary: 'Every messenger arrives but the last one: one general attacks alone.',
  teaches:
    'The sender of the last message cannot know whether it arrives, and must do the same in either case. So there is ' +
    'always one messenger whose loss makes a general attack alone. Give them more answers: it is always the last one ' +
    'that matters.',
  nodes: ['a', 'b'],
  options: { messengers: 1, acknowledgements: 3 },
  network: { latency: { uniform: ['1ms', '10ms'] } },
  // The order and two answers have arrived; the third answer is on its way.
  faults: [{ do: 'partition', shape: { isolate: 'a' }, when: { delivered: 'Messenger', nth: 3 } }],
  until: '2s',
  expects: { violation: 'coordinated attack' },
};
