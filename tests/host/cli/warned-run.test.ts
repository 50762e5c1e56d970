import { readdirSync, readFileSync } from 'node:fs';
import { expect, it, onTestFinished } from 'vitest';
import { toyScenario, Workplace, type Done } from './workplace.js';

/** One request of each node gets no answer, which is only a warning because the later ones do. */
function placeWithIgnoredRequest(): Workplace {
  const place = new Workplace();
  onTestFinished(() => place.remove());
  const world = `clients: { count: 2, timeout: '50ms', operations: [{ request: 'ignored' }] },
    swarm: { strategies: 'as-written' }, notChecked: { results: 'the replies are constant' }`;
  const handlers =
    'onRequest: { ignored: (node, { ref }) => void (++node.durable.seen !== 5 && node.reply(ref, null)) }';
  place.write('toy.ts', toyScenario({ world, onMessage: '' }).replace('onRequest: {}', handlers));
  return place;
}

it('fuzz and merge print the repro of each warning, which replay accepts', async () => {
  const place = placeWithIgnoredRequest();
  const reproIn = ({ stdout }: Done): string => /^ +repro: (.*)$/m.exec(stdout)![1]!;

  const repro = reproIn(await place.run(['fuzz', 'toy.ts', '--set', 'until=1s', '--runs', '1', '--out', 'first']));
  expect(repro).toMatch(/^first.toy-.*\.json$/);
  const replayed = await place.run(['replay']);
  expect([replayed.status, replayed.stderr]).toEqual([1, `using the latest failure: ${repro}\n`]);

  const campaign = readdirSync(place.path('first')).find((file) => file.endsWith('.campaign'))!;
  const merged = reproIn(await place.run(['merge', `first/${campaign}`, '--out', 'second']));
  expect(JSON.parse(readFileSync(place.path(merged), 'utf8'))).toEqual(
    JSON.parse(readFileSync(place.path(repro), 'utf8')),
  );
});

it('a run with a warning keeps its tables for --full', async () => {
  const place = placeWithIgnoredRequest();
  const tables = /^ {2}(latency|network) /m;

  const { stdout } = await place.run(['run', 'toy.ts', '--set', 'until=1s']);
  expect(stdout).toMatch(/^toy.*\n.*ignored[^]*splitbrain explain/);
  expect(stdout).not.toMatch(tables);
  expect((await place.run(['run', 'toy.ts', '--set', 'until=1s', '--full'])).stdout).toMatch(tables);
});
