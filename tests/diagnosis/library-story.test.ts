import { expect, test } from 'vitest';
import { keyFindingsOf } from '../../diagnosis/explain/chain.js';
import { appliedFigure } from '../../report/model/applied-figure.js';
import { inMacrotask } from '../../runtime/index.js';
import { fuzzSeed } from '../../search/index.js';
import { scenarioOf } from '../runtime/programs.js';

/** It counts ticks and queues its messages, so it is on no stack when they are sent. Line 11 lets it vote twice. */
const LIBRARY = `module.exports = class {
  role = 'follower'; term = 0; ticks = 0; outbox = [];
  tick(peers) {
    if (this.role === 'leader' || ++this.ticks < 10 + 10 * Math.random()) return;
    Object.assign(this, { role: 'candidate', term: this.term + 1, ticks: 0 });
    for (const peer of peers) this.outbox.push([peer, { type: 'Ask', term: this.term }]);
  }
  step(from, { type, term }) {
    if (term > this.term) Object.assign(this, { role: 'follower', term, ticks: 0 });
    if (type === 'Vote' && term === this.term) this.role = 'leader';
    if (type === 'Ask' && term >= this.term) this.outbox.push([from, { type: 'Vote', term }]);
  }
};`;
const ADAPTER = `const node = new (require('election'))();
async function drain() {
  const messages = node.outbox.splice(0);
  if (messages.length > 0) await splitbrain.storage.set('term', node.term);
  for (const [to, message] of messages) splitbrain.send(to, message);
}
setInterval(() => drain(node.tick(splitbrain.peers)), 20);
splitbrain.onMessage((message, from) => drain(node.step(from, message)));
splitbrain.expose(() => ({ role: node.role, term: node.term }));`;

test('phases elects two leaders of a library that counts ticks, and the report points into its package', async () => {
  const scenario = scenarioOf(
    { 'adapter.js': ADAPTER, 'node_modules/election/index.js': LIBRARY },
    {
      nodes: 3,
      define: { library: true, consensus: ['election'] },
      swarm: { strategies: ['phases'], families: ['link'] },
    },
  );
  const { strategy, property, repro } = await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
  expect([strategy, property]).toEqual(['phases', 'Election Safety']);
  const { keySteps, suspects } = await inMacrotask(() => keyFindingsOf(scenario, repro!, {}));
  expect(suspects.map(({ line }) => line)).toContain(11);
  for (const position of [...suspects, ...keySteps.map(({ source }) => source!)])
    expect(position.file).toContain('node_modules/election');
  const story = keySteps.map(({ says }) => says).join('\n');
  expect(story).toMatch(/Ask \(term \d+\).*storage\.set\(term, \d+\)[^]*Vote.*role = leader$/);
  expect(story).not.toContain('completes');
});

test('the key steps show stored bytes by their length and their text', async () => {
  const program = `setTimeout(() => {
    splitbrain.storage.appendSync(new Uint8Array(200), Buffer.from('term=2 vote=n1'));
    process.exit(1);
  }, 10);`;
  const scenario = scenarioOf({ 'adapter.js': program }, { nodes: 1, define: { library: true }, swarm: {} });
  const { repro } = await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }));
  const { keySteps, suspects } = await inMacrotask(() => keyFindingsOf(scenario, repro!, {}));
  expect(keySteps.at(-1)!.says).toContain('storage.append(<200 bytes>, <14 bytes: term=2 vote=n1>)');
  expect(suspects[0]).toMatchObject({ line: 3, says: 'fails at n1' });
});

test("the Stage aligns a library's applied commands by their indexes", () => {
  const recentlyApplied = [
    { index: 2, command: { key: 'x', value: 1 } },
    { index: 4, command: 'stop' },
    { index: 5, command: { id: 'q7zk2', op: 'read', key: 'x' } },
  ];
  expect(appliedFigure({ recentlyApplied })!.rows).toMatchObject([
    { first: 2, cells: [{ text: 'x=1' }, null, { text: 'stop' }, { text: 'read x' }] },
  ]);
});
