import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { runRepro } from '../../../analysis/diagnosis/index.js';
import { defineProtocol, seconds } from '../../../engine/index.js';
import { defineScenario, runScenario } from '../../../harness/index.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import * as servers from './correct-servers.js';
import { campaign, restartOf, shrunk } from './systems.js';

const { barrier, buffers, gate, maintenance, mutex, topics, vault } = servers;

const crash = (at, length = '300ms') => ({ do: 'crash', target: 'n1', at, for: length });
const judged = (server, more = {}, seed = '1') =>
  runScenario(defineScenario({ ...server, clocks: true, ...more }), { seed, failsIfStuck: true });
const propertiesOf = ({ violations }) => violations.map(({ property }) => property);
const failuresOf = (outcomes) => outcomes.filter(({ verdict }) => verdict !== 'ok').map(({ message }) => message);

const hang = () => {};
const refuse = (node, { ref }) => node.fail(ref, 'locked');

/** Returns a twin of a server with a bug: from `fromS` on, a restarted node gives some requests to other handlers. */
function broken(server, handlers, fromS = 0) {
  const { protocol } = server;
  const isBroken = (node) => node.durable.hasRestarted && node.monotonic() >= seconds(fromS);
  const replaced = Object.keys(handlers).map((name) => [
    name,
    (node, request) => (isBroken(node) ? handlers : protocol.onRequest)[name](node, request),
  ]);
  const twin = {
    ...protocol,
    durable: (context) => ({ ...protocol.durable?.(context), hasRestarted: false }),
    onStart(node, start) {
      node.durable.hasRestarted = start.reason === 'restart';
      protocol.onStart?.(node, start);
    },
    onRequest: { ...protocol.onRequest, ...Object.fromEntries(replaced) },
  };
  return { ...server, protocol: twin };
}

// The listed seeds lose a scripted request, or let the clients wait.
describe.each([
  { name: 'gate', seeds: ['16'] },
  { name: 'topics', seeds: ['4', '25'] },
  { name: 'maintenance', seeds: ['4', '82'] },
  { name: 'licence', seeds: ['4'] },
  { name: 'buffers', seeds: ['8'], allowStuck: [{ request: 'write' }] },
  { name: 'feed', seeds: ['1', '471'], allowStuck: [{ request: 'watch' }] },
  { name: 'auction', seeds: ['1'] },
  { name: 'barrier', seeds: ['1', '13'], allowStuck: [{ request: 'arrive' }] },
  { name: 'mutex', seeds: ['1'], allowStuck: [{ request: 'acquire' }] },
  { name: 'vault', seeds: ['1'], allowStuck: [{ refusal: 'sealed' }] },
])('the server $name', ({ name, seeds, allowStuck }) => {
  const server = { ...servers[name], ...(allowStuck && { allowStuck }) };

  it('passes', () => {
    const scenario = defineScenario(server);
    expect(failuresOf(seeds.map((seed) => fuzzSeed(scenario, seed, { settings: {} })))).toEqual([]);
  });

  it('fails if it stops entirely', () => {
    const silent = Object.fromEntries(Object.keys(server.protocol.onRequest).map((request) => [request, hang]));
    const { violations } = judged(broken(server, silent), { faults: [restartOf('all')] });
    expect(violations).toMatchObject([{ property: 'progress', cause: 'stuck' }]);
  });
});

describe('a request that depends on a scripted one', () => {
  const lostOpen = { faults: [crash('900ms')] };

  it('is excused if a fault loses that one', () => {
    const { verdict, warnings } = judged(gate, lostOpen);
    expect(verdict).toBe('ok');
    expect(warnings[0].message).toMatch(/it depends on the scripted open, which did not succeed$/);
  });

  it('is stuck if the script has succeeded', () => {
    expect(propertiesOf(judged(broken(gate, { pass: hang }), { faults: [crash('2s')] }))).toEqual(['progress/stuck']);
  });

  it('is stuck if the lost request is another one', () => {
    const script = [...gate.script, { at: '2100ms', client: 'c9', request: 'status' }];
    const run = judged(broken(gate, { pass: hang }), { script, faults: [crash('2s')] });
    expect(propertiesOf(run)).toEqual(['progress/stuck']);
  });

  it('is stuck if only the reply was lost', () => {
    const faults = [{ do: 'pause', target: 'n1', at: '900ms', for: '500ms' }, crash('2s')];
    expect(propertiesOf(judged(broken(gate, { pass: hang }), { faults }))).toEqual(['progress/stuck']);
  });

  it.each([hang, refuse])('is stuck if it fails in another way: %o', (write) => {
    const run = judged(broken(maintenance, { write }), { faults: [crash('1100ms')] });
    expect(propertiesOf(run)).toEqual(['progress/stuck']);
  });

  it('is stuck if the scripted request fails long after the faults', () => {
    const late = { script: [{ ...gate.script[0], at: '3s' }], faults: [crash('100ms')] };
    expect(propertiesOf(judged(broken(gate, { open: hang }), late))).toEqual(['progress/stuck']);
  });

  it('does not hide another key that hangs', () => {
    const write = (node, request) => void (request.args.key === 'y' && topics.protocol.onRequest.write(node, request));
    expect(propertiesOf(judged(broken(topics, { write }), lostOpen))).toEqual(['progress/stuck']);
  });

  describe('as the only request of a service', () => {
    const only = (server, request) => ({ ...server, clients: { ...server.clients, operations: [{ request }] } });
    const lostCreates = { faults: [crash('400ms', '800ms')] };

    it.each([
      { server: only(gate, 'pass'), faults: lostOpen, scripted: 'open' },
      { server: only(topics, 'write'), faults: lostCreates, scripted: 'create' },
    ])('is excused with advice if a fault loses $scripted', ({ server, faults, scripted }) => {
      const scenario = defineScenario({ ...server, ...faults });
      const { verdict, progress, warnings } = runScenario(scenario, { seed: '1', requireChecks: false });
      expect({ verdict, isChecked: progress.unjudged === null }).toEqual({ verdict: 'ok', isChecked: false });
      expect(warnings[0].message).toMatch(new RegExp(`depends on the scripted ${scripted}.* set clients.retry`));
    });

    it('is excused if a fault loses the end of a maintenance window', () => {
      expect(propertiesOf(judged(only(maintenance, 'write'), { faults: [crash('1100ms')] }))).toEqual([]);
    });

    it('fails if it fails in another way than without the lost request', () => {
      expect(propertiesOf(judged(only(broken(topics, { write: hang }), 'write'), lostCreates))).toEqual(['progress']);
    });

    it.each([
      { server: only(gate, 'pass'), faults: lostOpen, onRequest: { ...gate.protocol.onRequest, open: hang } },
      {
        server: only(topics, 'write'),
        faults: lostCreates,
        onRequest: { ...topics.protocol.onRequest, create: refuse },
      },
    ])('fails if the script of $server.name does not work without faults either', ({ server, faults, onRequest }) => {
      const protocol = { ...server.protocol, onRequest };
      expect(propertiesOf(judged(server, { ...faults, protocol }))).toEqual(['progress']);
    });
  });
});

describe('a request that also waits without faults', () => {
  it('fails with the line to add, which settles it', () => {
    const [{ message, details }] = judged(buffers).violations;
    expect([message, details.at(-1)]).toEqual([
      expect.stringMatching(/or a deadlock$/),
      'allowStuck: [{ request: "write" }]',
    ]);
    expect(propertiesOf(judged(buffers, { allowStuck: [{ request: 'write' }] }))).toEqual([]);
    expect(propertiesOf(judged(buffers, { strict: ['stall'] }))).toEqual(['strict/stall']);
  });

  it('does not hide another key that hangs', () => {
    const write = (node, request) => void (request.args.key !== 'x' && buffers.protocol.onRequest.write(node, request));
    const { violations } = judged(broken(buffers, { write }), { faults: [crash('1s')] });
    expect(violations[0].message).toMatch(/^write of key x(?!.*without faults)/);
  });

  it('fails if the whole service stops with it, even after progress was met', () => {
    const serve = (node, { ref }) => void (node.monotonic() < seconds(2) && node.reply(ref, null));
    const protocol = defineProtocol({ name: 'deadlock', onRequest: { arrive: serve, status: serve } });
    expect(propertiesOf(judged(barrier, { protocol }))).toContain('progress/stuck');
  });

  it('may have another key there', () => {
    const protocol = defineProtocol({
      name: 'two-slots',
      durable: () => ({ keys: [] }),
      onRequest: {
        write(node, { ref, args }) {
          node.durable.keys = [...new Set([...node.durable.keys, args.key])].slice(0, 2);
          if (node.durable.keys.includes(args.key)) node.reply(ref, null);
        },
      },
    });
    const clients = { count: 3, keys: 3, timeout: '100ms', operations: [{ request: 'write' }] };
    for (const seed of ['1', '2', '3', '4']) {
      const { violations } = judged(buffers, { protocol, clients, faults: [crash('1ms')] }, seed);
      expect(violations).toMatchObject([{ message: expect.stringContaining('also waits without faults') }]);
    }
  });

  it('may keep the clients busy for the whole limit', () => {
    const operations = [{ request: 'arrive', ifUnknown: 'continue', then: [{ request: 'status' }] }];
    const run = judged(barrier, {
      clients: { count: 1, timeout: '1500ms', operations },
      allowStuck: [{ request: 'arrive' }],
    });
    expect(run).toMatchObject({ verdict: 'ok', progress: { unjudged: expect.stringMatching(/^the clients spent/) } });
  });

  it('does not excuse other requests that are late', () => {
    const status = (node, { ref }) => void (node.monotonic() > seconds(4) && node.reply(ref, null));
    const { violations } = judged(broken(barrier, { status }), { faults: [crash('1s')] });
    expect(violations).toMatchObject([{ property: 'progress', cause: 'late' }]);
  });
});

describe('allowStuck', () => {
  const sealed = { faults: [crash('1s')], allowStuck: [{ request: 'decrypt', refusal: 'sealed' }] };

  it.each([
    { server: mutex, line: 'allowStuck: [{ request: "acquire" }]' },
    { server: vault, line: 'allowStuck: [{ request: "decrypt", refusal: "sealed since start" }]' },
  ])('is suggested as $line, with which even a strict campaign passes', ({ server, line }) => {
    expect(campaign(defineScenario(server), 1)[0].details).toContain(line);
    expect(failuresOf(campaign(defineScenario({ ...server, ...parse(line), strict: true }), 4))).toEqual([]);
  });

  it.each([
    { error: 'session 17 has expired', refusal: 'has expired' },
    { error: 'status 410', refusal: 'status 410' },
    { error: 'the "key" is gone\nat 5', refusal: 'the "key" is gone' },
    { error: '17', refusal: undefined },
  ])('is suggested with the earlier entries and the constant part of $error', ({ error, refusal }) => {
    const { violations } = judged(broken(vault, { decrypt: (node, { ref }) => node.fail(ref, error) }), sealed);
    expect(parse(violations[0].details[1]).allowStuck).toEqual([...sealed.allowStuck, { request: 'decrypt', refusal }]);
  });

  it('is listed as not checked only if it applies', () => {
    const listed = ({ coverage }) => coverage.filter(({ reason }) => reason === 'exempted by allowStuck');
    expect(listed(judged(vault, sealed))).toMatchObject([{ check: 'recovery of decrypt after "sealed"' }]);
    expect(listed(judged(vault, { allowStuck: [{ refusal: 'expired' }, { request: 'unseal' }] }))).toEqual([]);
  });

  it.each([hang, refuse])('does not cover another failure that follows the refusal: %o', (decrypt) => {
    expect(propertiesOf(judged(broken(vault, { decrypt }, 3), sealed))).toEqual(['progress/stuck']);
  });

  it('does not cover another request', () => {
    const allowStuck = [{ request: 'status' }, { request: 'unseal', refusal: 'sealed' }];
    expect(propertiesOf(judged(vault, { ...sealed, allowStuck }))).toEqual(['progress/stuck']);
  });

  it('applies to a shrunk repro', async () => {
    const scenario = defineScenario(vault);
    const repro = await shrunk(scenario, campaign(scenario, 1)[0].repro);
    expect(repro.plan).toBeDefined();
    expect(propertiesOf(runRepro(scenario, repro))).toEqual(['progress/stuck']);
    expect(runRepro(defineScenario({ ...vault, allowStuck: sealed.allowStuck }), repro).verdict).toBe('ok');
  });

  it.each([
    [{}, /allowStuck.0: expected "request", "refusal" or both/],
    [{ request: 'decript' }, /allowStuck.0.request: .*decrypt/],
    [{ refusal: ' ' }, /allowStuck.0.refusal: expected a part of the error message/],
    [{ refusal: 'timed out' }, /to let a request wait, name only the request/],
  ])('rejects %j', (entry, message) => {
    expect(() => defineScenario({ ...vault, allowStuck: [entry] })).toThrow(message);
  });
});
