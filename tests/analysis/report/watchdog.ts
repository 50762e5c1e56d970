import { defineProtocol, invariant, ms, type Protocol } from '../../../engine/index.js';
import { defineScenario, type Scenario } from '../../../harness/index.js';

export interface Watchdog {
  volatile: { beats: number; isAlarmed: boolean };
  messages: { Beat: { count: number; sentAt: number }; Seen: object };
  timers: { beat: void; silence: void };
}

/**
 * A user's protocol, which has neither a figure nor a narration. n1 sends a beat every 10 ms until it crashes at 105 ms,
 * and n2 raises an alarm after 30 ms of silence.
 *
 * @param beatsMax the number of beats above which n2 violates an invariant
 */
export function watchdog(background?: Protocol<Watchdog>['background'], beatsMax = Infinity): Scenario {
  const protocol = defineProtocol<Watchdog>({
    name: 'watchdog',
    ...(background && { background }),
    volatile: () => ({ beats: 0, isAlarmed: false }),
    onStart(node) {
      if (node.id === 'n1') node.setTimer('beat', ms(10));
    },
    onMessage: {
      Beat(node, _, from) {
        node.volatile.beats += 1;
        node.setTimer('silence', ms(30));
        node.send(from, { type: 'Seen' });
      },
      Seen() {},
    },
    onTimer: {
      beat(node) {
        node.broadcast({ type: 'Beat', count: ++node.volatile.beats, sentAt: node.monotonic() });
        node.setTimer('beat', ms(10));
      },
      silence(node) {
        node.volatile.isAlarmed = true;
        node.mark('suspected', 'n1');
      },
    },
    roles: ['idle', 'watching'],
    role: ({ id, volatile }) => ({ name: id === 'n2' && volatile.beats >= 3 ? 'watching' : 'idle' }),
    invariants: [
      invariant({
        name: 'Few Beats',
        says: 'n2 receives few beats.',
        memory: () => null,
        afterStep: (_, { id, volatile }) => (id === 'n2' && volatile.beats > beatsMax ? 'n2 has too many beats' : null),
      }),
    ],
  });
  return defineScenario({
    name: 'watchdog/crash',
    summary: 'The watched node crashes.',
    protocol,
    nodes: 2,
    until: '200ms',
    network: { latency: '1ms' },
    faults: [{ at: '105ms', do: 'crash', target: 'n1' }],
  });
}
