import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished } from 'vitest';
import { defineProtocol, UsageError } from '../../../engine/index.js';
import { codeVersion } from '../../../host/input/loading/code-version.js';
import { loadScenario } from '../../../host/input/loading/load.js';
import { abd } from '../../../protocols/abd/protocol.js';
import { appServer } from '../../../protocols/app-server/protocol.js';
import { raft } from '../../../protocols/raft/protocol.js';
import { defineScenario, readYamlScenario, runScenario, withSettings } from '../../../harness/index.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { yamlText } from '../yaml-text.js';

const APP = 'app: { protocol: app-server, uses: { backend: db } }';
const DB = 'db: { protocol: raft, nodes: 3 }';
const READS = 'clients: { count: 1, operations: [{ request: read }] }';

/** The first part is on line 5. */
const yaml = (parts, rest = '') =>
  `name: x\nsummary: x\nuntil: 1s\nparts:\n${parts.map((part) => `  ${part}\n`).join('')}${rest}`;

describe('a wiring mistake is reported with its line', () => {
  it.each([
    [[APP, 'db: { protocol: rafft }'], '', /^x.yaml:6:19: .*unknown protocol "rafft".*raft/],
    [['app: { protocol: app-server, uses: { backend: bd } }', DB], '', /^x.yaml:5:49: .*unknown part "bd"/],
    [['app: { protocol: app-server, uses: { backnd: db } }', DB], '', /^x.yaml:5:.*did you mean backend\?$/],
    [['app: { protocol: app-server, uses: { backend: app } }'], '', /^x.yaml:5:.*app cannot use itself/],
    [[APP, 'db: { protocol: app-server, uses: { backend: app } }'], '', /^x.yaml:6:.*cycle: app → db → app/],
    [[APP, 'db: { protocol: raft, copies: 2 }'], '', /^x.yaml:5:.*takes one backend, got 2 \(db1, db2\)/],
    [[APP, 'db: { protocol: raft, options: { heartbeat: 1 } }'], '', /^x.yaml:6:.*unknown option "heartbeat"/],
    [
      ['db: { protocol: raft, copies: 2 }', 'db1: { protocol: raft }'],
      '',
      /^x.yaml:6:.*db1, which is already taken by db/,
    ],
    [['c: { protocol: raft, copies: 2 }'], '', /^x.yaml:5:.*c1, which is reserved/],
    [['db: { protocol: raft, nodes: 9000, copies: 9000 }'], '', /at most 10000 nodes in all, got 81000000/],
    [[DB, 'other: { protocol: raft }'], READS, /^x.yaml:7:.*add "to".*db, other/],
    [['db: { protocol: raft, copies: 2 }'], READS, /^x.yaml:6:.*clients cannot call db, which has 2 copies/],
    [['app: { protocol: app-server }'], READS, /^x.yaml:6:.*unknown request "read" \(app-server has: work, health\)/],
    [[APP, DB], 'clients: { count: 1, to: ap, operations: [] }', /^x.yaml:7:.*did you mean app\?/],
    [[APP, DB], 'faults: [{ do: crash, target: db/leder, at: 0s }]', /^x.yaml:7:.*did you mean db\/leader\?/],
    [[APP, DB], 'faults: [{ do: crash, target: app/leader, at: 0s }]', /^x.yaml:7:.*\(app has: none\)/],
    [[APP, DB], 'faults: [{ do: crash, target: db-4, at: 0s }]', /^x.yaml:7:.*unknown part, node or role "db-4"/],
    [[APP, DB], 'bug: app/reads-local', /^x.yaml:7:.*unknown planted bug "app\/reads-local"/],
    [[APP, DB], 'nodes: 3', /^x.yaml:7:.*no nodes of its own/],
    [[APP, DB], 'protocol: raft', /^x.yaml:7:.*either protocol or parts/],
    [[APP, 'db: { protocol: raft, check: { consistency: linearizable, model: kw } }'], '', /^x.yaml:6:.*kw/],
  ])('%j %s', (parts, rest, message) => {
    expect(() => readYamlScenario(yaml(parts, rest), 'x.yaml')).toThrow(message);
  });

  it('or the system runs, for any wiring', async () => {
    const name = fc.constantFrom('a', 'b', 'a1', 'constructor', 'all');
    const part = fc.record(
      {
        protocol: fc.constantFrom('app-server', 'app-server', 'raft'),
        copies: fc.constantFrom(1, 1, 2),
        uses: fc.dictionary(fc.constantFrom('backend', 'backend', 'toString'), fc.oneof(name, fc.array(name)), {
          maxKeys: 1,
        }),
      },
      { requiredKeys: ['protocol'] },
    );
    const clients = { count: 1, operations: [{ request: 'work' }] };
    let valid = 0;
    const check = (parts) => {
      let scenario;
      try {
        scenario = readYamlScenario(yamlText({ name: 'x', summary: 'x', until: '200ms', parts, clients }), 'x.yaml');
      } catch (error) {
        expect(error).toBeInstanceOf(UsageError);
        return;
      }
      valid++;
      expect(runScenario(scenario, { seed: '1' }).verdict).toBe('ok');
    };
    await fc.assert(fc.property(fc.dictionary(name, part, { maxKeys: 3 }), check), { seed: 1, numRuns: 500 });
    expect(valid).toBeGreaterThan(5);
  });
});

describe('a backend', () => {
  it.each(['raft', 'multi-paxos', 'zab', 'viewstamped-replication', 'abd', 'primary-backup', 'quorum'])(
    'can be %s',
    (store) => {
      const settings = { 'parts.db.protocol': store, 'faults.0.target': 'db-1' };
      const { violations, result } = runScenario(withSettings(named('app-server/leader-crash'), settings), {
        seed: '1',
      });
      expect(result.latencies.all.ok).toBeGreaterThan(150);
      expect(violations.map(({ part }) => part)).toEqual(store === 'quorum' ? ['db'] : []);
    },
  );

  it('keeps the names that its nodes are given', () => {
    const parts = ['a: { protocol: raft, nodes: [x, y] }', 'b: { protocol: raft, nodes: [x], copies: 2 }'];
    expect(readYamlScenario(yaml(parts), 'x.yaml').nodes).toEqual(['x', 'y', 'b1-x', 'b2-x']);
  });

  it("can be a user's protocol in a file next to the YAML scenario", async () => {
    const folder = mkdtempSync(join(tmpdir(), 'parts-'));
    onTestFinished(() => rmSync(folder, { recursive: true }));
    const source = (value) => `import { defineProtocol } from 'splitbrain';
      export const mine = defineProtocol({ name: 'mine', onRequest: { read: (node, { ref }) => node.reply(ref, ${value}) } });`;
    const file = join(folder, 'x.yaml');
    writeFileSync(file, yaml([APP, 'db: { protocol: ./mine.ts }'], READS));
    await expect(loadScenario(file)).rejects.toThrow(/x.yaml:6:19: .*mine.ts: no such file/);
    writeFileSync(join(folder, 'mine.ts'), source(42));
    expect(runScenario(await loadScenario(file), { seed: '1' }).result.history[1]).toMatchObject({ value: 42 });
    const before = codeVersion(file);
    writeFileSync(join(folder, 'mine.ts'), source(43));
    expect(codeVersion(file)).not.toBe(before);
  });
});

describe('boundaries', () => {
  const check = { consistency: 'linearizable', model: 'kv' };
  /** Answers every read after the first from memory. */
  const forgetful = defineProtocol({
    name: 'forgetful',
    ports: { store: { summary: 'the store', forwards: true } },
    volatile: () => ({ first: undefined }),
    onAnyRequest(node, request) {
      if (request.name === 'read' && node.volatile.first !== undefined) node.reply(request.ref, node.volatile.first);
      else node.forward('store', request, request);
    },
    onResult: {
      store(node, result, { ref, name }) {
        if (name === 'read' && result.outcome === 'ok') node.volatile.first = result.value;
        node.relay(ref, result);
      },
    },
  });
  const run = (parts, more = {}) =>
    runScenario(
      defineScenario({
        name: 'x',
        summary: 'x',
        until: '2s',
        parts,
        clients: { count: 3, operations: [{ request: 'read' }, { request: 'write' }] },
        check,
        ...more,
      }),
      { seed: '1' },
    );
  const app = (backend) => ({ protocol: appServer, uses: { backend } });
  const db = { protocol: raft, nodes: 3 };
  const stale = { app: app('memo'), memo: { protocol: forgetful, uses: { store: 'db' } }, db };

  it('name the part at which a failure first appears', () => {
    const [violation] = run(stale).violations;
    expect(violation).toMatchObject({ property: 'linearizable', part: 'memo' });
    expect(violation.message).toMatch(
      /first appears at the boundary of memo; the calls to db pass the linearizable check$/,
    );
  });

  it('are checked on request, also without a check of the clients', () => {
    const { violations, coverage } = run(
      { ...stale, memo: { ...stale.memo, check }, db: { ...db, check } },
      { check: undefined },
    );
    expect(violations).toMatchObject([{ property: 'memo/linearizable', part: 'memo' }]);
    expect(coverage).toContainEqual({ check: 'db/linearizable', reason: null, isRequired: true });
  });

  it('do not pass a check of a part that nobody calls', () => {
    const clients = { count: 1, operations: [{ request: 'health' }] };
    const { verdict, undecided } = run({ app: app('db'), db: { ...db, check } }, { check: undefined, clients });
    expect([verdict, undecided]).toEqual(['undecided', expect.stringContaining('db/linearizable was not checked')]);
  });

  it('do not blame a part that sees only some of the writes', () => {
    const script = [200, 600, 1000].map((at) => ({
      at: `${at}ms`,
      client: 'c4',
      request: 'write',
      args: { key: 'x', value: -at },
      target: 'side',
    }));
    const parts = { memo: { protocol: forgetful, uses: { store: 'app' } }, app: app('db'), side: app('db'), db };
    const clients = { count: 3, to: 'memo', start: '700ms', operations: [{ request: 'read' }] };
    const [violation] = run(parts, { script, clients }).violations;
    expect(violation.part).toBeUndefined();
    expect(violation.message).toContain('appears at the boundary of memo, but may begin in app');
    const explicit = run({ ...parts, app: { ...parts.app, check } }, { script, clients, check: undefined });
    expect([explicit.verdict, explicit.undecided]).toEqual(['undecided', expect.stringContaining('is incomplete')]);
  });

  it('look behind a part that renames keys', () => {
    const renamer = {
      ...forgetful,
      onAnyRequest: (node, request) =>
        node.forward('store', { ...request, args: { ...request.args, key: 'other' } }, request),
    };
    const [violation] = run({ ...stale, app: { protocol: renamer, uses: { store: 'memo' } } }).violations;
    expect(violation.part).toBe('memo');
  });

  it('blame neither side for a retry that was executed twice', () => {
    const repeater = {
      ...forgetful,
      onAnyRequest(node, request) {
        const keyed = { ...request, session: { client: request.ref, sequence: 1 } };
        node.forward('store', keyed, request);
        if (request.name === 'write') node.setTimer('again', 300_000, keyed, request.ref);
      },
      onTimer: { again: (node, request) => node.forward('store', request, request) },
    };
    const [violation] = run({
      front: { protocol: repeater, uses: { store: 'db' } },
      db: { protocol: abd, nodes: 3 },
    }).violations;
    expect(violation.part).toBeUndefined();
    expect(violation.message).toContain('a caller of db retried a request, and db executed it again');
  });

  it.each([
    ['call', (node, request) => node.call('store', 'write', { k: 1 }, request), 'db needs the argument key'],
    ['relay', (node, request) => node.relay(request, { outcome: 'ok', value: 1 }), 'expected the ref of a request'],
  ])('blame the caller for wrong arguments of %s', (_, onAnyRequest, message) => {
    const [violation] = run({
      front: { protocol: { ...forgetful, onAnyRequest }, uses: { store: 'db' } },
      db,
    }).violations;
    expect(violation).toMatchObject({ part: 'front', message: expect.stringContaining(message) });
  });

  it('need a handler for each port', () => {
    const front = { protocol: { ...forgetful, onResult: {} }, uses: { store: 'db' } };
    expect(() => run({ front, db })).toThrow('no handler onResult.store');
  });
});
