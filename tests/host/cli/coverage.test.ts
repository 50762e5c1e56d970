import { readFileSync } from 'node:fs';
import ts from 'typescript';
import { afterAll, describe, expect, it } from 'vitest';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import type { RunReport } from '../../../analysis/report/json/reports.js';
import { NIGHTLY } from '../../optional.js';
import { toyScenario, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

async function json<Report = FuzzReport>(...argv: string[]): Promise<Report> {
  const { stdout, stderr } = await place.run([...argv, '--json']);
  expect(stderr).toBe('');
  return JSON.parse(stdout) as Report;
}

const read = (file: string): string => readFileSync(place.path(file), 'utf8');

describe('--coverage of handlers', () => {
  // Node loads this file itself, whereas the scenario is compiled.
  place.write('count.mjs', 'export const next = (n) => n + 1;\nexport function previous(n) {\n  return n - 1;\n}\n');
  const toy = place.write(
    'toy.ts',
    toyScenario({
      outside: "import { next, previous } from './count.mjs';",
      onMessage: 'node.durable.seen = node.durable.seen < 0 ? previous(0) : next(node.durable.seen);',
      // Only a restart loses `last` and keeps `seen`.
      onTimer: 'if (node.volatile.last === 0 && node.durable.seen > 4) node.durable.seen = 0; node.volatile.last = 1;',
      world: "swarm: { families: ['crash'] }",
    }),
  );
  const [onMessage, onTimer] = [10, 11];

  it('names the functions and branches that a run missed, and changes no digest', async () => {
    const { digest, coverage } = await json<RunReport>('run', toy, '--coverage');
    expect(digest).toBe((await json<RunReport>('run', toy)).digest);
    expect(coverage).toMatchObject({
      files: ['count.mjs', 'toy.ts'],
      missedFunctions: [{ file: 'count.mjs', line: 2, name: 'previous' }],
      missedBranches: [
        { file: 'toy.ts', line: onMessage, type: 'cond-expr', arm: 0 },
        { file: 'toy.ts', line: onTimer, type: 'if', arm: 0 },
      ],
    });
    const record = ['TN:', 'SF:count.mjs', 'FN:1,next', 'FN:2,previous', 'FNDA:1,next', 'FNDA:0,previous', 'FNF:2'];
    const counts = ['FNH:1', 'BRF:0', 'BRH:0', 'DA:1,1', 'DA:2,0', 'DA:3,0', 'LF:3', 'LH:1', 'end_of_record'];
    expect(read('.splitbrain/lcov.info')).toContain([...record, ...counts].join('\n'));
  });

  it('adds up across workers, shards and a resumed campaign', NIGHTLY, async () => {
    const fuzz = (...more: string[]): Promise<FuzzReport> => json('fuzz', toy, '--coverage', ...more);
    const whole = await fuzz('--runs', '16', '--workers', '2', '--out', 'whole');
    expect(whole.coverage).toMatchObject({ runs: 16, missedBranches: [{ line: onMessage }] });

    await fuzz('--runs', '8', '--shard', '1/2', '--out', 'shards');
    await fuzz('--runs', '3', '--shard', '2/2', '--out', 'shards');
    const { campaign } = await fuzz('--runs', '8', '--shard', '2/2', '--out', 'shards', '--resume');
    const merged = await json('merge', campaign, campaign.replace('2-of', '1-of'), '--out', 'merged');
    expect(merged.coverage).toEqual({ ...whole.coverage, lcov: 'merged/lcov.info' });
    expect(read('merged/lcov.info')).toBe(read('whole/lcov.info'));
    expect([merged.reach, merged.notChecked]).toEqual([whole.reach, whole.notChecked]);
  });

  it('says that a built-in protocol has none', async () => {
    const { stdout } = await place.run(['run', 'lcr/generic', '--coverage']);
    expect(stdout).toMatch(/coverage +none: it is measured only for your own JavaScript and TypeScript files/);
  });
});

it('--coverage of programs follows TypeScript and source maps, and leaves out packages', async () => {
  const store = `// Größe
export class Store {
  constructor(public count: number) {}
  add(): void {
    if (this.count < 0) throw new Error('negative');
    this.count++;
  }
  refund(): void {
    this.count--;
  }
}`;
  const compilerOptions = { sourceMap: true, module: ts.ModuleKind.CommonJS, target: ts.ScriptTarget.ES2022 };
  const built = ts.transpileModule(store, { fileName: 'store.ts', compilerOptions });
  place.write('app/src/store.ts', store);
  place.write('app/build/store.js', built.outputText);
  place.write('app/build/store.js.map', built.sourceMapText!.replace('"store.ts"', '"../src/store.ts"'));
  place.write('app/node_modules/idle/index.js', 'exports.idle = () => 1;');
  place.write(
    'app/server.ts',
    `import { createServer } from 'node:http';
import 'idle';
import { Store } from './build/store.js';
const store: { add(): void; refund(): void } = new Store(0);
createServer((request, response) => {
  if (request.url === '/add') store.add();
  else store.refund();
  response.end();
}).listen(80);
process.on('SIGTERM', () => process.exit());`,
  );
  place.write(
    'app/client.mjs',
    `export const add = async (_, { host }) => (await fetch(\`http://\${host}/add\`)).status;
export const refund = async (_, { host }) => (await fetch(\`http://\${host}/refund\`)).status;`,
  );
  const fields = 'programs: ./server.ts, client: ./client.mjs, nodes: 1, until: 300ms';
  const app = place.write(
    'app/app.yaml',
    `{ name: app, summary: A counter., ${fields}, clients: { count: 1, operations: [{ request: add }] } }`,
  );

  const { digest, coverage, notChecked } = await json<RunReport>('run', app, '--coverage');
  expect(digest).toBe((await json<RunReport>('run', app)).digest);
  expect(coverage).toMatchObject({
    files: ['app/client.mjs', 'app/server.ts', 'app/src/store.ts'],
    missedFunctions: [
      { file: 'app/client.mjs', line: 2, name: 'refund' },
      { file: 'app/server.ts', line: 10, name: 'on SIGTERM' },
      { file: 'app/src/store.ts', line: 8, name: 'refund' },
    ],
    missedBranches: [
      { file: 'app/server.ts', line: 6, type: 'if', arm: 1 },
      { file: 'app/src/store.ts', line: 5, type: 'if', arm: 0 },
    ],
  });
  // The scenario does not list this function of its client, as for a request that `init` could not drive.
  expect(notChecked.at(-1)!.reason).toMatch(/^no client sent refund; /);
});
