import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { defineScenario, runScenario, withSettings, type Scenario } from '../../harness/index.js';
import { scenarios as outageScenarios } from '../../scenarios/outages/index.js';
import { named } from './catalogue-runs.js';

const REPAIRED = '-repaired';
const outages = outageScenarios.map(({ name }) => name).filter((name) => !name.endsWith(REPAIRED));
const manual = readFileSync(new URL('../../docs/reference/outages.md', import.meta.url), 'utf8');

/** Returns the parts of a scenario that a repair must not change. */
function world({ nodes, network, faults, until, published }: Scenario): unknown {
  return { nodes, network, faults, until, published };
}

// catalogue.test.ts checks that each of these scenarios has its expected outcome.
describe.each(outages)('%s', (name) => {
  const outage = named(name);

  it('expects a violation, and its repaired variant with the same faults does not', () => {
    const repaired = named(name + REPAIRED);
    expect(outage.expects).toHaveProperty('violation');
    expect([repaired.expects, repaired.bug]).toEqual([undefined, undefined]);
    expect(world(repaired)).toEqual(world(outage));
    expect(outage.teaches).toContain(name + REPAIRED);
  });

  it('does not attribute events from later years or releases to its source', () => {
    const { source, events } = outage.published!;
    const year = Number(/\d{4}$/.exec(source)![0]);
    for (const { says } of events) {
      const years = [...says.matchAll(/\b20\d\d\b/g)].map(Number);
      expect(
        years.filter((mentioned) => mentioned > year),
        says,
      ).toEqual([]);
      expect(says).not.toMatch(/\bversion \d|\b\d+\.\d+\.\d+\b/i);
    }
  });

  it('is in the guide with its source, and states its assumptions', () => {
    const { url, assumed } = outage.published!;
    const row = manual.split('\n').find((line) => line.startsWith(`| \`${name}\` |`));
    expect(row).toContain(`](${url})`);
    expect(assumed).toMatch(/\w.+\.$/);
  });
});

describe('the overloads', () => {
  it('dynamodb-2015 serves its clients if it fails open, but the metadata service stays overloaded', () => {
    const settings = { 'parts.storage.options.onDependencyFailure': 'admit' };
    const { violations } = runScenario(withSettings(named('outages/dynamodb-2015'), settings), { seed: '2' });
    expect(violations).toMatchObject([{ message: expect.stringMatching(/^recovery: the queue of metadata grew/) }]);
  });

  // Each setting removes one link of the published chain of causes.
  it.each([
    ['slack-2022', 'vitess', ['faults=[]', 'clients.rate=30', 'parts.vitess.options.readMode=replica']],
    ['dynamodb-2015', 'metadata', ['faults=[]', 'parts.metadata.cpu.cost=20ms']],
    [
      'stack-exchange-2016',
      'web',
      ['parts.balancer.options.healthIntervalMs=0', 'parts.balancer.options.onAllExcluded=admit'],
    ],
  ])('%s is traced to %s, and needs all of its causes', (name, part, settings) => {
    const outage = named(`outages/${name}`);
    expect(runScenario(outage, { seed: '2' }).violations).toMatchObject([{ property: 'recovery', part }]);
    for (const setting of settings) {
      const changed = withSettings(outage, Object.fromEntries([setting.split('=')]));
      expect(runScenario(changed, { seed: '2' }).verdict, setting).toBe('ok');
    }
  });
});

it('there are outages to test', () => {
  expect(outages).not.toHaveLength(0);
});

describe('the published field', () => {
  const { published, ...others } = named('outages/etcd-2014').input;

  it('has no effect on the run', () => {
    const { protocol } = named('outages/etcd-2014');
    const digests = [others, { ...others, published }].map(
      (input) => runScenario(defineScenario({ ...input, protocol }), { seed: '7' }).result.digest,
    );
    expect(digests[0]).toBe(digests[1]);
  });

  it('requires an HTTP or HTTPS URL', () => {
    const url = (address: string) => () => withSettings(named('outages/etcd-2014'), { 'published.url': address });
    expect(url('https://example.com/report')).not.toThrow();
    expect(url('javascript:alert(1)')).toThrow(/published\.url/);
    expect(url('our report')).toThrow(/published\.url/);
  });
});

describe('the planted bug of a scenario', () => {
  const zookeeper = named('outages/zookeeper-2845');

  it('is enabled unless a setting or another bug overrides it', () => {
    const bug = (settings: Record<string, string>, asked?: string) => {
      const run = runScenario(withSettings(zookeeper, settings), { seed: '1', ...(asked && { bug: asked }) });
      return [run.bug, run.verdict];
    };
    expect(bug({})).toEqual(['keeps-uncommitted', 'violation']);
    expect(bug({ bug: 'none' })).toEqual([undefined, 'ok']);
    expect(bug({}, 'counts-acks-not-ackers')[0]).toBe('counts-acks-not-ackers');
  });

  it('must exist in the protocol', () => {
    expect(() => withSettings(zookeeper, { bug: 'keeps-uncommited' })).toThrow(
      'unknown planted bug "keeps-uncommited" (zab has:',
    );
  });
});
