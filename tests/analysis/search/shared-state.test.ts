import { describe, expect, it } from 'vitest';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { probe } from '../../engine/probe.js';

/** Each node keeps its current job in its log too, and marks it as done there. */
function jobs(forgetsToFinish) {
  const protocol = probe({
    durable: () => ({ log: [] }),
    volatile: () => ({ current: null }),
    onStart: (node) => node.setTimer('work', ms(50)),
    onTimer: {
      work(node) {
        const { durable, volatile } = node;
        if (volatile.current !== null) {
          if (!forgetsToFinish) durable.log.at(-1).isDone = true;
          if (!volatile.current.isDone) throw new Error('the job is not done');
        }
        durable.log.push((volatile.current = { isDone: false }));
        node.setTimer('work', ms(50));
      },
    },
  });
  const swarm = { families: ['pause'] };
  return defineScenario({ name: 'jobs', summary: 'Jobs.', protocol, nodes: 2, until: '1s', disk: {}, swarm });
}

describe('a protocol that changes a shared part of its durable state', () => {
  const outcomeOf = (scenario) => fuzzSeed(scenario, '1', { settings: {} });

  it('passes if it is correct', () => {
    expect(outcomeOf(jobs(false))).toMatchObject({ verdict: 'ok' });
  });

  it('fails with its own mistake', () => {
    expect(outcomeOf(jobs(true))).toMatchObject({ property: 'no-exceptions' });
  });

  it('fails even if it first makes the change after thousands of steps', () => {
    const protocol = probe({
      durable: () => ({ log: [] }),
      volatile: () => ({ current: null }),
      onStart: (node) => node.setTimer('work', ms(1)),
      onTimer: {
        work(node) {
          node.setTimer('work', ms(1));
          const { durable, volatile } = node;
          if (node.options.isIdle) return;
          if (volatile.current === null) return void durable.log.push((volatile.current = { uses: 0 }));
          durable.log[0].uses++;
          if (volatile.current.uses > 1) throw new Error('the job was used twice');
        },
      },
      options: { isIdle: false },
    });
    const swarm = { strategies: 'as-written' };
    const common = { name: 'late', summary: 'Late.', protocol, nodes: 1, disk: {}, swarm };
    expect(outcomeOf(defineScenario({ ...common, until: '6s', options: { isIdle: true } })).verdict).toBe('ok');
    expect(outcomeOf(defineScenario({ ...common, until: '50ms' })).message).toMatch(/used twice/);
  });
});
