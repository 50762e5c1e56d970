import { describe, expect, it } from 'vitest';
import { fuzzSeed } from '../../../analysis/search/fuzz/fuzz-seed.js';
import { ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { pastTrial } from '../../engine/drafts/past-trial.js';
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

describe.each([
  ['during its trial', (scenario) => scenario],
  ['only after its trial', (scenario) => (pastTrial(scenario.protocol), scenario)],
])('a protocol that changes a shared part of its durable state %s', (_, prepare) => {
  const outcomeOf = (scenario) => fuzzSeed(prepare(scenario), '1', { settings: {} });

  it('passes if it is correct', () => {
    expect(outcomeOf(jobs(false))).toMatchObject({ verdict: 'ok' });
  });

  it('fails with its own mistake', () => {
    expect(outcomeOf(jobs(true))).toMatchObject({ property: 'no-exceptions' });
  });
});
