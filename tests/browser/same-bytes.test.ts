import { createServer, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BROWSERS, isMissing, open, type InstalledBrowser } from './browsers.js';
import { getOrInsert } from '../../base/maps.js';
import { catalogue } from '../../scenarios/index.js';
import { SOAK } from '../checkers/soak.js';
import { NIGHTLY } from '../optional.js';
import { digestOf, INTERVENTION_RUNS, ALL_MODES_RUNS } from './run-in-browser.js';

const CHOSEN: readonly (readonly [name: string, seed: string])[] = [
  ['raft/leader-crash', '42'],
  ['raft/unsynced-disk', '7'],
  ['two-phase-commit/coordinator-crash', '1'],
  ['two-generals/last-messenger', '1'],
  ['raft/clock-skew-lease', '3'],
];

const scenarios = catalogue.filter(({ kind }) => kind === 'scenario');
const combinations = scenarios.map(({ protocol }) => {
  const names = protocol.system?.parts.map((part) => part.protocol.name) ?? [protocol.name];
  return [...new Set(names)].sort().join();
});
/** The first scenario of each combination of protocols, or every scenario with `SOAK=2`. */
const others = scenarios.filter((_, index) => SOAK > 1 || combinations.indexOf(combinations[index]!) === index);
const RUNS = [...CHOSEN, ...others.map(({ name }): [string, string] => [name, '1'])];

/**
 * The browser's results for each run. Every run has a result for direct mode. The first few also have results for
 * recorded mode, a worker and an intervention.
 */
interface Report {
  readonly digests?: readonly (readonly string[])[];
  readonly error?: string;
}

let server: Server;
let address = '';
let runs = RUNS;
let reported: (report: Report) => void = () => {};

async function bundle(): Promise<string> {
  const { output } = await build({
    input: fileURLToPath(new URL('./run-in-browser.ts', import.meta.url)),
    platform: 'browser',
    resolve: { extensionAlias: { '.js': ['.ts', '.js'] } },
    // immer reads this variable, which web bundlers normally define.
    transform: { define: { 'process.env.NODE_ENV': '"production"' } },
    write: false,
  });
  return output[0].code;
}

/** Returns the results that a browser must report for the run at this index. */
function resultsInNode([name, seed]: (typeof RUNS)[number], index: number): string[] {
  const direct = digestOf(name, seed, 'direct');
  return [
    direct,
    ...(index < ALL_MODES_RUNS ? [direct, direct] : []),
    ...(index < INTERVENTION_RUNS ? [digestOf(name, seed, 'live')] : []),
  ];
}

const knownResults = new Map<number, string[]>();

/** Each run is made at most once in Node, and only if a browser repeats it. */
function expectedAt(index: number): string[] {
  return getOrInsert(knownResults, index, () => resultsInNode(RUNS[index]!, index));
}

beforeAll(async () => {
  const code = await bundle();
  const html = (): string =>
    `<!doctype html><title>run</title><script>RUNS = ${JSON.stringify(runs)}</script><script type="module" src="/run.js"></script>`;
  server = createServer((request, response) => {
    if (request.method === 'POST') {
      let body = '';
      request.on('data', (chunk: Buffer) => (body += chunk.toString()));
      request.on('end', () => reported(JSON.parse(body) as Report));
    }
    const script = request.url === '/run.js';
    response.setHeader('content-type', script ? 'text/javascript' : 'text/html');
    response.end(script ? code : html());
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  address = `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}, 300_000);

afterAll(() => server?.close());

async function reportOf(browser: InstalledBrowser): Promise<Report> {
  const report = new Promise<Report>((resolve) => (reported = resolve));
  const close = await open(browser, address);
  try {
    return await report;
  } finally {
    await close();
  }
}

describe.each(BROWSERS)('$name and Node', (browser) => {
  if (isMissing(browser))
    console.warn(`skipping the comparison with Node: ${browser.name} not found at ${browser.path}`);

  test.skipIf(isMissing(browser))(
    'produce the same digests in both execution modes and in a worker',
    { timeout: 300_000 * SOAK, ...(browser.name === 'Firefox' && NIGHTLY) },
    async () => {
      // Chromium has the same JavaScript engine as Node, so only Firefox repeats every protocol.
      runs = browser.name === 'Chromium' && SOAK === 1 ? [...CHOSEN] : RUNS;
      const { error, digests } = await reportOf(browser);
      expect(error).toBe(undefined);
      runs.forEach(([name], i) => expect(digests![i], name).toEqual(expectedAt(i)));
    },
  );
});

test('a different seed gives a different digest, so the comparison is meaningful', () => {
  CHOSEN.forEach(([name, seed], i) => expect(digestOf(name, `${seed}0`, 'direct')).not.toBe(expectedAt(i)[0]));
});
