import { expect, test } from 'vitest';
import { keyFindingsOf } from '../../../analysis/diagnosis/explain/chain.js';
import { makeRepro } from '../../../analysis/diagnosis/index.js';
import { runScenario } from '../../../harness/index.js';
import { appliedFigure } from '../../../analysis/report/model/applied-figure.js';
import { inMacrotask } from '../../../programs/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { scenarioOf } from '../../programs/programs.js';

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
  expect(keySteps.at(-1)!.says).toContain('storage.append(<200 bytes #7c45>, <14 bytes: term=2 vote=n1>)');
  expect(suspects[0]).toMatchObject({ line: 3, says: 'fails at n1' });
});

test('a busy step of a library is summarized, and has no base64', async () => {
  const program = `const state = { role: 'follower', term: 0 };
  splitbrain.expose(() => state);
  const Candidate = Buffer.from(splitbrain.id).toString('base64');
  setTimeout(() => splitbrain.id === 'n1' && splitbrain.send('n2', { type: 'Ask', Candidate, First: 'p '.repeat(50), Second: 'q '.repeat(50) }), 10);
  splitbrain.onMessage(({ Candidate }) => {
    state.term = 3;
    for (const Key of ['CurrentTerm', 'LastVoteTerm', 'LastVoteCand']) splitbrain.storage.appendSync({ Key, Candidate });
    for (let index = 1; index <= 9; index++) splitbrain.applied(index, { op: 'write', key: 'x', value: 1000 + index });
    console.log('a long line of the log '.repeat(5));
    setTimeout(() => process.exit(1), 5);
  });`;
  const scenario = scenarioOf({ 'adapter.js': program }, { nodes: 2, define: { library: true }, swarm: {} });
  const run = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
  const { keySteps } = await inMacrotask(() => keyFindingsOf(scenario, makeRepro(run, {}), {}));
  expect(keySteps.map(({ says }) => says)).toContainEqual(
    expect.stringMatching(/Ask \(Candidate n1, .*\); n2: term = 3; applied \(index 1 to 9\); 3 writes to storage$/),
  );
});

test('a step that a message has changed comes with its sender, however long the chain is', async () => {
  const program = `const state = { hops: 0, noise: '' };
  splitbrain.expose(() => state);
  setInterval(() => (state.noise += 'x'), 1);
  if (splitbrain.id === 'n1') setTimeout(() => splitbrain.send('n2', { type: 'Token', hops: 1 }), 10);
  splitbrain.onMessage(({ hops }, from) => {
    state.hops = hops;
    if (hops === 6) process.exit(1);
    splitbrain.send(from, { type: 'Token', hops: hops + 1 });
  });`;
  const setup = { nodes: 2, define: { library: true }, network: { latency: '20ms' }, swarm: {} };
  const scenario = scenarioOf({ 'adapter.js': program }, setup);
  const run = await inMacrotask(() => runScenario(scenario, { seed: '1' }));
  const { keySteps } = await inMacrotask(() => keyFindingsOf(scenario, makeRepro(run, {}), {}));
  const hops = keySteps.flatMap(({ says }) => /Token \(hops (\d)\)/.exec(says)?.[1] ?? []);
  expect(hops.map(Number)).toEqual([1, 2, 3, 4, 5, 6]);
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
