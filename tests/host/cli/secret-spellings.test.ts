// Every secret here is invented, and has the mark CANARY.

import { readFileSync } from 'node:fs';
import { runInNewContext } from 'node:vm';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { makeProgram } from '../../../host/cli/main.js';
import { terminalOf } from '../../../host/cli/terminal.js';
import { campaignKey, campaignName } from '../../../host/tasks/campaign/campaign-key.js';
import { WorkerPool } from '../../../host/workers/pool/pool.js';
import { secretMask, terminalMask } from '../../../host/workers/secret-settings.js';
import { filesIn, REPEATS_A_RUN, unpacked } from '../output/command-rows.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

type Pair = readonly [name: string, value: string];

const VALUES = ['CANARY', 'CANARY-a b', `CANARY <&> "x" 'y' \\z`];
const named = (names: string): Pair[] => names.split(' ').flatMap((name) => VALUES.map((value): Pair => [name, value]));
const ANNOUNCED = [
  'postgres://ann:CANARY@db/shop',
  'https://CANARY@host/1',
  'https://host/hook?token=CANARY',
  'host=db password=CANARY',
  'Bearer CANARY-abc',
];
const OPTIONS = [...named('password apiKey clientSecret'), ...ANNOUNCED.map((value): Pair => ['db', value])];
const VARIABLES: Pair[] = [
  ...named('API_KEY DB_PASS JWT_SECRET_V2 STRIPE_KEY_2 GOOGLE_CREDENTIALS AUTHORIZATION SENTRY_DSN'),
  ...[...ANNOUNCED, 'CANARY7x3y9z', '{"private_key":"CANARY"}'].map((value): Pair => ['TARGET', value]),
];
/** Neither the name nor the form shows that these are secrets. */
const UNRECOGNIZED: Pair[] = [
  ['TARGET', 'https://hooks.test/CANARY'],
  ['PHRASE', 'CANARY horse battery'],
];

/** Returns each way to divide a path between the key of a setting and its JSON. */
function spellings(parents: readonly string[], pairs: readonly Pair[]): Pair[] {
  return parents.flatMap((parent) =>
    pairs.flatMap(([name, value]) => {
      const keys = [...parent.split('.'), name];
      const nested = keys.map((_, i): Pair => {
        const json = keys.slice(i + 1).reduceRight<unknown>((inner, key) => ({ [key]: inner }), value);
        return [keys.slice(0, i + 1).join('.'), JSON.stringify(json)];
      });
      return [[keys.join('.'), value] as const, ...nested];
    }),
  );
}

const PARENTS = ['env', 'options', 'nodeOptions.web', 'parts.app.env'];
const RECOGNIZED = [
  ...spellings(PARENTS, VARIABLES),
  ...spellings(['options', 'options.db', 'nodeOptions.n1', 'parts.db.options'], OPTIONS),
  ['env', '{"API_KEY":"CANARY"'],
  ['options', '{"apiKeys":["CANARY","CANARY2"]}'],
] as const;

describe('a generated spelling', () => {
  const shown = (pair: Pair): string[] => [pair.join('='), JSON.stringify(Object.fromEntries([pair]))];
  const leaks = (pairs: readonly Pair[], maskOf: typeof secretMask): string[] =>
    pairs
      .flatMap((pair) => shown(pair).map(maskOf(Object.fromEntries([pair]))))
      .filter((text) => text.includes('CANARY'));
  const all = [...RECOGNIZED, ...spellings(PARENTS, UNRECOGNIZED)];

  it('is masked in the terminal', () => expect(leaks(RECOGNIZED, terminalMask)).toEqual([]));

  it('is masked in a file', () => expect(leaks(all, secretMask)).toEqual([]));

  it("is not in the name of a campaign's file", () => {
    expect(all.map(fileName).filter((name) => name.includes('CANARY'))).toEqual([]);
  });
});

function fileName(pair: Pair): string {
  return campaignName(campaignKey('raft', { seed: '1', set: Object.fromEntries([pair]) }));
}

it('campaigns that differ in a long value have different files', () => {
  expect(fileName(['env.MODE', 'optimistic-locking'])).not.toBe(fileName(['env.MODE', 'pessimistic-locking']));
});

it('a masked number leaves valid JSON', () => {
  const mask = secretMask({ 'options.password': '1234', 'env.START': '1700000000000' });
  const data = { password: 1234, time: 1_700_000_000_000, log: 'start at 1700000000000' };
  expect(JSON.parse(mask(JSON.stringify(data)))).toEqual({ ...data, password: '***', log: 'start at ***' });
});

describe('every command that takes a setting', NIGHTLY, () => {
  const place = new Workplace();
  afterAll(() => place.remove());

  const FOR_PROGRAMS = {
    env: '{"API_KEY":"CANARY \\"json\\"","MODE":"fast"}',
    'env.JWT_SECRET_V2': 'CANARY-version',
    'env.SENTRY_DSN': 'https://CANARY@host/1',
    'env.URL': 'https://host/hook?token=CANARY',
    'env.PHRASE': 'LONG-ONLY horse battery',
    'nodeOptions.web.DB_PASSWORD': 'CANARY-node',
  };
  const FOR_HANDLERS = { options: '{"password":"CANARY-json"}', 'nodeOptions.n1.password': 'CANARY-node' };
  const flags = (settings: object): string[] => Object.entries(settings).flatMap((pair) => ['--set', pair.join('=')]);
  const varied = ['--set', 'nodeOptions.n1.password=CANARY-node', '--vary', 'options.password=CANARY-a,CANARY-b'];
  const LINES: readonly (readonly [line: string, settings: string[]])[] = [
    ['run crash.yaml --html run.html', flags(FOR_PROGRAMS)],
    ['fuzz crash.yaml -n 1 --junit junit.xml', flags(FOR_PROGRAMS)],
    ['verify crash.yaml -n 1', flags(FOR_PROGRAMS)],
    ['replay plain.json -n 1 --html replay.html', flags(FOR_PROGRAMS)],
    ['explore cell.yaml --bound requests=2 --states 50', flags(FOR_HANDLERS)],
    ['cap cell.yaml -n 1 -w 1 --html cap.html', varied],
    ['capacity load.yaml -n 1 -w 1 --max-rate 10 --plot capacity.svg', varied],
  ];
  const printed = new Map<string, string>();
  const textOf = (file: string): string => readFileSync(place.path(file), 'utf8');

  beforeAll(async () => {
    place.write(
      'crash.cjs',
      'const all = Object.values(process.env); console.log(all); throw new Error(all.join(" "));',
    );
    place.write('crash.yaml', '{ name: crash, summary: x, programs: ./crash.cjs, nodes: [web], until: 10ms }');
    place.write(
      'cell.ts',
      `import { defineProtocol } from 'splitbrain';
      export const cell = defineProtocol({ name: 'cell', options: { password: '' }, volatile: () => ({ value: null }), onRequest: {
        read(node, { ref }) { node.reply(ref, node.volatile.value); },
        write(node, { ref, args }) { node.volatile.value = args.value; node.reply(ref, null); },
      } });`,
    );
    const cell =
      'summary: x, protocol: ./cell.ts, nodes: 3, clients: { count: 2, operations: [{ request: read }, { request: write }]';
    place.write(
      'cell.yaml',
      `{ name: cell, ${cell} }, until: 200ms, check: { consistency: linearizable, model: register } }`,
    );
    place.write(
      'load.yaml',
      `{ name: load, ${cell}, rate: 5 }, until: 2s, faults: [{ do: pause, target: n1, at: 500ms, for: 100ms }] }`,
    );
    await place.run(['run', 'crash.yaml']);
    place.write('plain.json', textOf('.splitbrain/last-run.json'));
  });

  it('has a line here, except for the one that only serves this computer', async () => {
    const silent = { write: () => {} };
    const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
    const context = { terminal, pool: new WorkerPool(), signal: new AbortController().signal };
    const { commands } = await makeProgram(context, () => {});
    const taking = commands.filter(({ options }) => options.some(({ long }) => long === '--set' || long === '--vary'));
    const covered = LINES.map(([line]) => line.split(' ')[0]);
    expect(new Set(taking.map((command) => command.name()))).toEqual(new Set([...covered, 'open']));
  });

  it.each(LINES)('`%s` prints no secret', (line, settings) => {
    const { status, stdout, stderr } = place.spawn([...line.split(' '), ...settings]);
    printed.set(line.split(' ')[0]!, stdout);
    expect([0, 1, 3], stderr).toContain(status);
    expect((stdout + stderr).match(/.{0,60}CANAR.{0,20}/g)).toBeNull();
  });

  it('tells the rows of --vary apart', () => {
    for (const text of [printed.get('cap'), printed.get('capacity'), textOf('cap.html'), textOf('capacity.svg')])
      expect(text).toMatch(/password=\*{3}1[^]*password=\*{3}2/);
  });

  it('exports a test that gets the same settings from the variables that it names', async () => {
    await place.run(['run', 'crash.yaml', ...flags(FOR_PROGRAMS)]);
    await place.run(['export', '.splitbrain/last-run.json', '--to', 'test', '--out', 'a.test.js']);
    const code = textOf('a.test.js').replaceAll(/^(import|const scenario) .*/gm, '');
    const settingsWith = (env: object): unknown => {
      const found: { settings?: unknown } = {};
      const expectFixed = (_: unknown, run: object): unknown => Object.assign(found, run);
      const test = (...args: (() => void)[]): void => args.at(-1)!();
      runInNewContext(code, { process: { env }, scenario: {}, test, expectFixed });
      return found.settings;
    };
    const env = {
      API_KEY: 'CANARY "json"',
      JWT_SECRET_V2: FOR_PROGRAMS['env.JWT_SECRET_V2'],
      SENTRY_DSN: FOR_PROGRAMS['env.SENTRY_DSN'],
      ENV_URL: FOR_PROGRAMS['env.URL'],
      NODEOPTIONS_WEB_DB_PASSWORD: 'CANARY-node',
    };
    expect(() => settingsWith(env)).toThrow('set the environment variable PHRASE to the value of env.PHRASE');
    expect(settingsWith({ ...env, PHRASE: FOR_PROGRAMS['env.PHRASE'] })).toEqual(FOR_PROGRAMS);
  });

  it('writes no secret and no long value into a name, or into a file that does not repeat a run', () => {
    const leaks = [...filesIn(place)].flatMap(([name, content]) => {
      const text = unpacked(name, content);
      const isKept =
        (REPEATS_A_RUN.test(text.slice(0, 2_000)) && !name.endsWith('.html')) || name.endsWith('.checkpoint');
      return (
        `${name}\n${isKept ? '' : text}`.match(/.{0,60}(CANAR|LONG-ON).{0,20}/g)?.map((leak) => `${name}: ${leak}`) ??
        []
      );
    });
    expect(leaks).toEqual([]);
  });
});
