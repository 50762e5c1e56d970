import { execFileSync } from 'node:child_process';
import { cpSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { beforeAll, describe, expect, it } from 'vitest';
import { defineScenario, runScenario, type RunOptions, type ScenarioInput } from '../../../harness/index.js';
import { whyNoCommand } from '../../../programs/command-program.js';
import { definePrograms, inMacrotask, postgres, redis } from '../../../host/api/runtime.js';
import { APPLICATIONS } from '../../../programs/web/define-programs.js';
import { ProgramTable } from '../../../programs/program-table.js';
import { overlayOf } from '../../../programs/wasm/go/overlay.js';
import { folderWith, printed } from '../programs.js';
import { lacksPostgres } from '../web/services/postgres/script.js';
import { NIGHTLY, sampled } from '../../optional.js';
import { BUILD_MS, GO_NODE, lacksGo, lineThat } from './probes.js';

const FOLDER = fileURLToPath(new URL('go-sockets/', import.meta.url));

it.each([
  ['go build .', 'expected go run'],
  ['go run -race .', 'GOFLAGS'],
  ['go run ./missing', 'there is no Go package at ./missing'],
  ['echo 1 && go run .', 'the only command'],
])('rejects the command line %s', (line, message) => {
  expect(whyNoCommand(line, join(FOLDER, 'scenario.yaml'))).toContain(message);
});

it('does not take a long command line for a path', () => {
  expect(
    new ProgramTable({ base: FOLDER, programs: `./peer.mjs ${'x'.repeat(300)}` }, APPLICATIONS).workload,
  ).toBeUndefined();
});

describe.skipIf(lacksGo)('an ordinary Go program', () => {
  let protocol: ReturnType<typeof definePrograms>;
  beforeAll(() => {
    protocol = definePrograms({
      base: FOLDER,
      programs: { n1: 'A="a $HOSTNAME" go run . $ARGS', n2: './', js: './peer.mjs', cache: redis() },
      client: 'go run . client',
      env: { ARGS: '', BUG: '', VIA: '', URL: '' },
    });
  }, BUILD_MS);

  const run = (input: Partial<ScenarioInput>, how: Partial<RunOptions> = {}) => {
    const defaults = { name: 'test', summary: 'A test.', nodes: 1, until: '3s', clocks: true };
    const scenario = defineScenario({ ...defaults, protocol, ...input });
    return inMacrotask(() => runScenario(scenario, { seed: '1', trace: 'events', ...how }));
  };
  const output = async (ARGS: string, input: Partial<ScenarioInput> = {}) =>
    printed(await run({ options: { ARGS }, ...input }), 'n1').filter((line) => !line.startsWith('2030/'));
  const counter = (options: Record<string, string>, think = '100ms'): Partial<ScenarioInput> => ({
    options,
    until: '1s',
    clients: {
      count: 4,
      think,
      operations: [
        { request: 'add', args: { value: 1, tags: { a: [0.5] } } },
        { request: 'read', args: {} },
      ],
    },
    check: { model: 'counter', consistency: 'linearizable' },
  });

  // A native build prints the same lines on Linux.
  it.each([
    ['errors', 'no such file or directory', 'connect: connection refused', 'bind: address already in use'],
    ['linger', 'read: connection reset by peer', 'write: broken pipe'],
    ['deadlines', 'i/o timeout true i/o timeout'],
    ['half-close', '1048576 probe.sock'],
    ['udp', 'hel true', 'read: connection refused'],
    ['packets', '3 three'],
    ['many', 'done'],
    ['tls', 'HTTP/2.0', 'tls: failed to verify certificate: x509: certificate signed by unknown authority'],
  ])('behaves as on Linux: %s', async (name, ...lines) => {
    expect(await output(name)).toEqual(lines);
  });

  it('has a host name, a pid, arguments, variables and the files of its module', async () => {
    expect(await output('identity -x y')).toEqual(['n1 1001 ["-x" "y"] a n1 port = 3000']);
  });

  it('resolves the names of the cluster', async () => {
    expect(await output('names', { nodes: 2 })).toEqual([
      '[198.18.0.2] [n2] [127.0.0.1/8 ::1/128 198.18.0.1/16]',
      '[] lookup nobody on 198.18.255.254:53: no such host',
      'true own resolver',
    ]);
  });

  it("notices a lost machine after Go's nine keep-alive probes", async () => {
    const faults = [{ do: 'crash', target: 'n2', scope: 'machine', at: '1s' }] as const;
    expect(await output('keep-alive', { nodes: 2, faults, until: '200s' })).toEqual([
      'read: connection timed out 2m30s',
    ]);
  });

  it('handles SIGTERM, or is ended by it', async () => {
    const faults = [{ do: 'shutdown', target: 'n1', at: '100ms', for: '10s' }] as const;
    expect(await output('', { faults })).toEqual(['stopped: <nil>']);
    expect(await output('many', { faults })).toEqual([]);
  });

  it('talks to JavaScript in both directions', async () => {
    const options = { ARGS: 'get http://js', URL: 'http://n2:3000/add?7' };
    expect(printed(await run({ nodes: ['n1', 'n2', 'js'], options })).toSorted()).toEqual(['7', 'hello']);
  });

  it.each([
    [{ ARGS: 'get https://js' }, 'the JavaScript program on js'],
    [{ ARGS: 'get https://js:8443' }, 'the JavaScript program on js'],
    [{ URL: 'https://n1:3000' }, 'the JavaScript program on js'],
    [{ ARGS: 'get https://cache:6379' }, 'the service cache'],
  ])('is refused TLS with %o', async (options, peer) => {
    await expect(run({ nodes: ['n1', 'js', 'cache'], options }).then(({ violations }) => violations)).rejects.toThrow(
      `n1 uses TLS with ${peer}`,
    );
  });

  it.each([
    ['http', '200 GET /add'],
    ['rpc', 'Counter.Add reply'],
    ['rpc-http', '(Value 1, Tags {a: [0.5]})'],
  ])('serves a Go client over %s, with labels, marks and state', async (VIA, label) => {
    const { result, violations, warnings } = await run(counter({ VIA }), { trace: 'states' });
    expect([...violations, ...warnings]).toEqual([]);
    expect(result.history.filter(({ type }) => type === 'ok').length).toBeGreaterThan(10);
    const trace = JSON.stringify([...result.trace!.events()]);
    expect([label, '"added"', '"total"'].filter((text) => !trace.includes(text))).toEqual([]);
    expect((await run(counter({ VIA }), { trace: undefined })).result.digest).toBe(result.digest);
  });

  it.each(
    sampled(
      [
        ['stream', 'is still waiting', 'ignores its client'],
        ['nil', 'a handler crashed', 'dereferences nil'],
        ['map', 'assignment to entry in nil map', 'writes to a nil map'],
      ],
      { every: 3, from: 1 },
    ),
  )('locates an HTTP handler with the bug %s', async (BUG, text, comment) => {
    const { violations, warnings } = await run({ ...counter({ BUG }, '400ms'), until: '2s' });
    expect([...violations, ...warnings].find(({ message }) => message.includes(text))?.stack?.[0]).toMatchObject(
      lineThat(comment, join(FOLDER, 'main.go')),
    );
  });

  it.skipIf(lacksPostgres)(
    'is told by PostgreSQL that it has no TLS',
    async () => {
      const own = definePrograms({ base: FOLDER, programs: { n1: 'go run . ssl-request', db: postgres() } });
      expect(printed(await run({ protocol: own, nodes: ['n1', 'db'] }), 'n1')).toEqual(['N']);
    },
    BUILD_MS,
  );

  it(
    'serves requests as a node',
    async () => {
      const own = definePrograms({ base: FOLDER, programs: 'VIA=rpc go run . client', requests: ['add', 'read'] });
      expect(JSON.stringify((await run({ ...counter({}), protocol: own })).result.history)).toContain(
        'connection refused',
      );
    },
    BUILD_MS,
  );

  it('reports a definite failure', async () => {
    const faults = [{ do: 'crash', target: 'n1', scope: 'process', at: '100ms' }] as const;
    const { result } = await run({ ...counter({ VIA: 'rpc' }), faults });
    expect(JSON.stringify(result.history.findLast(({ type }) => type === 'fail'))).toContain('connection refused');
  });

  it('rejects arguments that do not fit the handler', async () => {
    const clients = { count: 1, operations: [{ request: 'add', args: { value: 'x' } }] };
    await expect(run({ clients })).rejects.toThrow('cannot read the arguments {"value":"x"} of add');
  });

  it('loses an update between two critical sections', NIGHTLY, async () => {
    expect((await run({ ...counter({ BUG: 'lost-update' }, '1ms'), until: '2s' })).violations).toHaveLength(1);
  });

  it.each(sampled(['http', 'rpc'], { every: 2, from: 1 }))(
    'shows the line at which a handler of %s hangs',
    async (VIA) => {
      const { warnings } = await run(counter({ VIA, BUG: 'hang' }));
      expect(warnings.find(({ kind }) => kind === 'hang')?.stack?.[0]).toMatchObject(
        lineThat('hangs', join(FOLDER, 'main.go')),
      );
    },
  );

  it(
    'is told from a Maelstrom node',
    () => {
      expect([FOLDER, GO_NODE].map((programs) => new ProgramTable({ programs }, APPLICATIONS).workload)).toEqual([
        undefined,
        'lin-kv',
      ]);
    },
    BUILD_MS,
  );

  it('gets no part of the overlay for sockets if one file of the release is unknown', () => {
    const [goRoot, copy] = [execFileSync('go', ['env', 'GOROOT']).toString().trim(), folderWith({})];
    const edited = (root: string) => [...overlayOf(root, Error).keys()].map((path) => path.slice(root.length));
    for (const path of edited(goRoot))
      if (statSync(goRoot + path, { throwIfNoEntry: false })) cpSync(goRoot + path, copy + path);
    expect(edited(copy)).toContain('/src/net/fd_unix.go');
    rmSync(join(copy, 'src/net/hosts.go'));
    expect(edited(copy).filter((path) => path.includes('net'))).toEqual([]);
  });
});
