import { byzantineGenerals } from '../../protocols/byzantine-generals/protocol.js';
import { scenariosOf } from '../shared/scenarios-of.js';

const twoRounds = {
  nodes: 4,
  network: { latency: { uniform: ['40ms', '60ms'] } },
  clocks: 'true',
  until: '250ms',
} as const;

export const scenarios = scenariosOf(byzantineGenerals, [
  {
    ...twoRounds,
    name: 'byzantine-generals/loyal',
    summary: 'Four loyal generals agree to attack.',
    teaches: 'Make one general lie in any of its messages, and the others still agree. With two liars, they may not.',
  },
  {
    ...twoRounds,
    name: 'byzantine-generals/three-generals',
    summary: 'One of three generals is a traitor, and a loyal lieutenant disobeys a loyal commander.',
    teaches:
      'n2 hears "attack" from the commander and "retreat" from n3. It would hear the same if the commander were the ' +
      'traitor, so no rule can be right in both cases.',
    nodes: 3,
    // The twin never hears the commander, so it reports the default order.
    faults: [{ do: 'twin', target: 'n3', peers: 'n2', at: 0 }],
    expects: { violation: 'Validity' },
  },
  {
    ...twoRounds,
    name: 'byzantine-generals/stormy',
    summary: 'Fuzzing makes any one of four generals a traitor.',
    teaches: 'OM(1) withstands one traitor. It fails with --set swarm.byzantine=2.',
    options: { order: 'random' },
    until: '450ms',
    swarm: {},
  },
  {
    ...twoRounds,
    name: 'byzantine-generals/intro',
    summary: 'One of four generals is a traitor, and the loyal lieutenants outvote it.',
    teaches:
      'n4 tells n3 that the order was to attack, and n2 that it was to retreat. Each loyal lieutenant still has two ' +
      'true reports out of three.',
    faults: [{ do: 'twin', target: 'n4', peers: 'n2', at: 0 }],
  },
]);
