import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { twoGenerals, type TwoGenerals } from '../../../protocols/two-generals/protocol.js';
import { ScriptedCluster } from '../scripted-cluster.js';

type Options = Partial<TwoGenerals['options']>;

function generals(options: Options): ScriptedCluster<TwoGenerals> {
  return new ScriptedCluster(twoGenerals, ['a', 'b'], { options });
}

/** Delivers the first `delivered` messages, drops all later ones, and advances to dawn. */
function campaign(
  options: Options,
  delivered: number,
): { plans: string[]; violations: readonly string[]; sent: number } {
  const c = generals(options);
  let sent = c.pending.length;
  for (let i = 0; i < delivered; i++) {
    const before = c.pending.length;
    c.deliver();
    sent += c.pending.length - before + 1;
  }
  c.pending = [];
  for (const id of ['a', 'b']) c.do(id, (node) => node.fire('dawn'));
  return { plans: ['a', 'b'].map((id) => c.node(id).volatile.plan ?? ''), violations: c.violations, sent };
}

describe('messengers', () => {
  it('the first general sends the order, and the two take turns acknowledging', () => {
    const c = generals({ acknowledgements: 2 });
    const seen: unknown[] = [];
    while (c.pending.length > 0) {
      const { from, message } = c.pending[0]!;
      seen.push([from, message.number]);
      c.deliver();
    }
    expect(seen).toEqual([
      ['a', 0],
      ['b', 1],
      ['a', 2],
    ]);
  });

  it('each message is sent by every messenger, and only the first copy is acknowledged', () => {
    const c = generals({ messengers: 3, acknowledgements: 1 });
    expect(c.pending).toHaveLength(3);
    c.deliver();
    expect(c.pending.filter(({ from }) => from === 'b')).toHaveLength(3);
    c.deliver({ from: 'a' }).deliver({ from: 'a' });
    expect(c.pending.filter(({ from }) => from === 'b')).toHaveLength(3);
  });

  it('a messenger who arrives after dawn has no effect', () => {
    const c = generals({ acknowledgements: 0 });
    c.do('b', (node) => node.fire('dawn'));
    c.deliver();
    expect(c.node('b').role()).toEqual({ name: 'retreat' });
  });
});

describe('rules', () => {
  it('with no acknowledgements, the first general always attacks', () => {
    expect(campaign({ acknowledgements: 0 }, 0)).toMatchObject({ plans: ['attack', 'retreat'] });
    expect(campaign({ acknowledgements: 0 }, 1)).toMatchObject({ plans: ['attack', 'attack'], violations: [] });
  });

  it('first-message: the first acknowledgement decides, and further ones only add cost', () => {
    for (const acknowledgements of [1, 2, 5]) {
      const options = { acknowledgements, rule: 'first-message' } as const;
      expect(campaign(options, 0).plans).toEqual(['retreat', 'retreat']);
      expect(campaign(options, 1).plans).toEqual(['retreat', 'attack']);
      for (let k = 2; k <= acknowledgements + 1; k++) expect(campaign(options, k).plans).toEqual(['attack', 'attack']);
    }
  });

  it('last-message: the generals disagree only if the last message is lost', async () => {
    await fc.assert(
      fc.property(fc.integer({ min: 0, max: 12 }), fc.nat(), (acknowledgements, n) => {
        const delivered = n % (acknowledgements + 2);
        const { plans, violations, sent } = campaign({ acknowledgements }, delivered);
        expect(sent).toBe(Math.min(delivered, acknowledgements) + 1);
        const attackers = delivered === acknowledgements + 1 ? 2 : delivered === acknowledgements ? 1 : 0;
        expect(plans.filter((plan) => plan === 'attack')).toHaveLength(attackers);
        expect(violations).toHaveLength(attackers === 1 ? 1 : 0);
      }),
      { seed: 1 },
    );
  });
});

describe('why no finite protocol solves the problem', () => {
  // In every protocol of this family, both generals attack if all messages arrive, and at least one retreats if no
  // message arrives. Now remove deliveries one at a time, starting with the last. Each removal affects the knowledge of
  // a single general, the recipient. At some point the recipient therefore changes his plan while the other general
  // does not.
  it.each(['first-message', 'last-message'] as const)(
    'rule %s: the loss of some single message makes the generals disagree',
    (rule) => {
      for (let acknowledgements = 0; acknowledgements <= 8; acknowledgements++) {
        const outcomes = Array.from({ length: acknowledgements + 2 }, (_, k) =>
          campaign({ acknowledgements, rule }, k),
        );
        expect(outcomes.at(-1)?.plans).toEqual(['attack', 'attack']);
        expect(outcomes.filter(({ violations }) => violations.length > 0)).toHaveLength(1);
        expect(outcomes.flatMap(({ violations }) => violations)[0]).toMatch(/^coordinated attack: [ab] attacks alone/);
      }
    },
  );
});
