import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

/** A register that saves a write 20 ms after acknowledging it. The options stand for edits to its code. */
const SOURCE = `import { defineProtocol, ms } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

const protocol = defineProtocol({
  name: 'register',
  options: { saveAfterMs: 20, refuses: false, refusesWrites: false, throwsAfter: 1e9 },
  durable: () => ({ value: null }),
  volatile: () => ({ writes: 0 }),
  onMessage: { Renamed() {} },
  onTimer: { save: (node, value) => void (node.durable.value = value) },
  onRequest: {
    read: (node, { ref }) => (node.options.refuses ? node.fail(ref, 'closed') : node.reply(ref, node.durable.value)),
    write(node, { ref, args }) {
      const { saveAfterMs, refuses, throwsAfter } = node.options;
      if (refuses || node.options.refusesWrites) return node.fail(ref, 'closed');
      if (++node.volatile.writes > throwsAfter) throw new Error('full');
      if (saveAfterMs === 0) node.durable.value = args.value;
      else node.setTimer('save', ms(saveAfterMs), args.value);
      node.reply(ref, null);
    },
  },
});

export const scenario = defineScenario({ protocol, name: 'register', summary: 'A register.', nodes: 1, until: '500ms',
  clients: { count: 2, operations: [{ request: 'write', args: { value: '$unique' } }, { request: 'read', args: {} }] },
  check: { consistency: 'linearizable', model: 'register' }, swarm: { families: ['pause'] } });
`;

const WRITE = { at: 0, client: 'c1', request: 'write', args: { value: 1 } };
const READ = { at: '18ms', client: 'c2', request: 'read', args: {} };
const FIX = '--set options.saveAfterMs=0';

let place: Workplace;
beforeAll(() => void (place = new Workplace()).write('register.mjs', SOURCE));
afterAll(() => place.remove());

function writeRepro(fields = {}, plan = {}, file = 'repro.json'): void {
  const about = { format: 'splitbrain-repro', version: 1, scenario: 'register', file: 'register.mjs', seed: '2/1' };
  const run = { plan: { nodes: 1, until: '500ms', script: [WRITE, READ], ...plan }, others: 'default' };
  place.write(
    file,
    JSON.stringify({ ...about, ...run, property: 'linearizable', runtimeVersion: RUNTIME_VERSION, ...fields }),
  );
}

async function textOf(line: string) {
  const { status, stdout } = await place.run(line.split(' '));
  return { status, text: stdout.replace(/\s+/g, ' ') };
}

async function reportOf(line: string) {
  const { status, stdout } = await place.run(`${line} --json`.split(' '));
  return { status, ...JSON.parse(stdout) };
}

describe('after an edit that fixes nothing', () => {
  const NARROWER = '--set options.saveAfterMs=12';

  it('a variation fails although the saved run passes, and its repro fails too', async () => {
    writeRepro();
    expect(await reportOf('replay repro.json')).toMatchObject({ status: 1, same: true });
    expect(await reportOf(`replay repro.json ${NARROWER} --runs 1`)).toMatchObject({ status: 3, failure: 'gone' });
    const report = await reportOf(`replay repro.json ${NARROWER}`);
    expect(report).toMatchObject({ status: 1, failure: 'there', run: { verdict: 'ok' }, search: { seeds: 0 } });
    const again = await reportOf(`replay ${report.search.failures[0].repro}`);
    expect(again).toMatchObject({ status: 1, same: true, digest: again.recorded });
  });

  it('the campaign finds what no variation can, and keeps the file of the user', async () => {
    const file = '.splitbrain/register-mjs-1.json';
    writeRepro({ settings: { 'swarm.planner': '1' } }, { script: [WRITE] }, file);
    const before = readFileSync(place.path(file), 'utf8');
    const { status, text } = await textOf(`replay ${file} --runs 10`);
    expect([status, readFileSync(place.path(file), 'utf8')]).toEqual([1, before]);
    expect(text).toContain('✗ the saved run passes, but another run violates linearizable');
    expect(text).toContain(
      'seed 1: not linearizable reproduce npx splitbrain replay .splitbrain/register-mjs-1-2.json',
    );
  });

  it('a fault on a renamed message is left out, unless there is no search', async () => {
    writeRepro({}, { faults: [{ do: 'pause', target: 'n1', for: '1ms', when: { sent: 'Old' } }] });
    const { status, text } = await textOf(`replay repro.json ${NARROWER}`);
    expect([status, text]).toEqual([1, expect.stringMatching(/another run violates.* left out.* "Old"/)]);
    expect(await place.refusal(['replay', 'repro.json', '--runs', '1'])).toContain('unknown message type "Old"');
  });

  it('a trigger on a renamed mark starts a search', async () => {
    writeRepro({}, { faults: [{ do: 'pause', target: 'n1', for: '1ms', when: { mark: 'old' } }] });
    expect(await reportOf(`replay repro.json ${NARROWER}`)).toMatchObject({ search: { result: 'found' } });
  });

  it('refusing only the writes is undecided', async () => {
    writeRepro();
    const { status, text } = await textOf('replay repro.json --set options.refusesWrites=true --runs 41');
    expect([status, text]).toEqual([3, expect.stringMatching(/^\? undecided: .*write: it never succeeded/)]);
  });

  it('refusing every request is undecided', async () => {
    writeRepro();
    const { status, text } = await textOf('replay repro.json --set options.refuses=true --runs 10');
    expect([status, text]).toEqual([3, expect.stringMatching(/\? undecided: .*never succeeded \(closed\)/)]);
  });
});

describe('a property that was not checked', () => {
  const CHECK = "check: { consistency: 'linearizable', model: 'register' },";
  const LEVEL = '--set check.consistency';

  it.each(['linearizable', 'lost', 'An Invariant', 'progress', 'progress/stuck', 'strict/lost-commit'])(
    'is undecided if the check for %s was deleted',
    async (property) => {
      writeRepro({ property, file: place.write('unchecked.mjs', SOURCE.replace(CHECK, '')) });
      for (const flags of ['--runs 1', '--runs 3 --full']) {
        const { status, text } = await textOf(`replay repro.json ${flags}`);
        expect([status, text]).toEqual([3, expect.stringMatching(/^\? undecided[^✓]*no check reports it[^✓]*$/)]);
      }
    },
  );

  it('ends the search early', async () => {
    writeRepro({ property: 'An Invariant' });
    expect((await reportOf(`replay repro.json ${FIX}`)).search).toMatchObject({ result: 'unchecked', seeds: 20 });
  });

  it.each([
    ['linearizable', `${FIX} ${LEVEL}=sequential`, false],
    ['sequential', `${FIX} ${LEVEL}=linearizable`, true],
    ['linearizable', '--set options.refuses=true', false],
    ['linearizable', '--set options.refusesWrites=true', false],
    ['no-exceptions', '--set options.refusesWrites=true', false],
    ['no-exceptions', '--set options.refuses=true', false],
    ['no-exceptions', FIX, true],
    ['strict/timeout', '--set options.refuses=true', false],
    ['strict/timeout', FIX, true],
  ])('one run for %s with %s is undecided, and calls the failure gone from it: %s', async (property, flags, isGone) => {
    writeRepro({ property });
    const { text } = await textOf(`replay repro.json ${flags} --runs 1`);
    expect([text.match(/[✓✗!?]/g), text.includes('gone from this one run')]).toEqual([['?'], isGone]);
  });
});

describe('after a fix', () => {
  it('the result says what was tried, and not how the failure was found', async () => {
    writeRepro({ origin: { seed: '2', strategy: 'dense', runs: 2 } });
    const { status, text } = await textOf(`replay repro.json ${FIX} --runs 41`);
    expect(status).toBe(0);
    expect(text).toMatch(/✓ the failure is gone: .* 20 mutated repros and 20 seeds/);
    expect(text).not.toMatch(/first found|dense/);
  });

  it('a search that is short for its bug does not say "gone", and the command that it names does', async () => {
    writeRepro({ origin: { seed: '9', runs: 9 } });
    const { status, text } = await textOf(`replay repro.json ${FIX} --runs 41`);
    expect([status, text.includes('gone')]).toEqual([3, false]);
    expect(text).toContain('too little to confirm a fix: 20 seeds passed, and 27 are needed');
    const longer = /search more npx splitbrain (.*?--runs \d+)/.exec(text)![1]!;
    expect(await reportOf(longer)).toMatchObject({ search: { result: 'gone' } });
  });

  it('a violation of another property fails, and has its repro', async () => {
    writeRepro();
    const { status, text } = await textOf(`replay repro.json ${FIX} --set options.throwsAfter=2 --runs 10`);
    expect([status, text]).toEqual([1, expect.stringMatching(/^✗ other runs violate no-exceptions[^✓]*$/)]);
    expect(await reportOf(/reproduce npx splitbrain (\S+ \S+)/.exec(text)![1]!)).toMatchObject({ status: 1 });
  });

  it(
    'the default search covers a default campaign, with the same result on one worker and on two',
    NIGHTLY,
    async () => {
      writeRepro();
      const { search } = await reportOf(`replay repro.json ${FIX} --set until=100ms --workers 1`);
      expect(search.result).toBe('gone');
      expect(search.seedsNeeded).toBeGreaterThanOrEqual(1_000);
      expect((await reportOf(`replay repro.json ${FIX} --set until=100ms --workers 2`)).search).toEqual(search);
    },
  );

  it('a passing campaign names a longer one with the same settings', async () => {
    const { text } = await textOf(`fuzz register.mjs ${FIX} --runs 3`);
    expect(await reportOf(/search more npx splitbrain (.*\d)/.exec(text)![1]!)).toMatchObject({ status: 0, runs: 30 });
  });

  it('the verdict comes first, and only --full and --json have the tables and the unused overrides', async () => {
    writeRepro({ overrides: { 'net.loss n1>n4 Old#2': 0 } });
    const command = `replay repro.json ${FIX} --runs 1`;
    const { text } = await textOf(command);
    expect(text).toMatch(/^\? undecided: the failure is gone/);
    expect(text).not.toMatch(/latency|override/);
    expect((await textOf(`${command} --full`)).text).toMatch(
      /^\? undecided: the failure is gone.*latency.*the override/,
    );
    expect((await reportOf(command)).run.notes).toEqual([expect.stringContaining('the override')]);
  });

  // Twenty seeds would be enough for a ✓.
  it.each(['3 mutated repros', '30 mutated repros and 25 seeds'])(
    'Ctrl-C after %s gives the result so far',
    async (tried) => {
      writeRepro();
      const argv = `replay repro.json ${FIX} --runs 61`.split(' ');
      const { status, stdout } = await place.run(argv, { interruptAt: new RegExp(tried) });
      const verdict = new RegExp(`^\\? undecided: so far.* ${tried} interrupted[^✓]*$`);
      expect([status, stdout.replace(/\s+/g, ' ')]).toEqual([130, expect.stringMatching(verdict)]);
    },
  );

  it('a provisional line follows six times the seeds that found the failure', async () => {
    writeRepro({ origin: { seed: '4', runs: 4 } });
    const { stdout, stderr } = await place.run(`replay repro.json ${FIX} --runs 61 --json`.split(' '));
    expect(stderr.match(/^provisional.*/gm)).toEqual([
      'provisional: no violation of linearizable in the saved run or in 30 mutated repros and 24 seeds; ' +
        'continuing to about 30 seeds (Ctrl-C gives the result so far)',
    ]);
    expect(JSON.parse(stdout).search).toMatchObject({ result: 'gone', seeds: 30 });
  });

  it('a rare failure gets its provisional line after 200 seeds, and both answers say that it was rare', async () => {
    writeRepro({ origin: { seed: '101', runs: 101 } });
    const { stdout, stderr } = await place.run(`replay repro.json ${FIX} --runs 510`.split(' '));
    expect(stderr).toMatch(/^provisional: .* and 200 seeds, but the failure took 101 seeds to find; continuing/m);
    expect(stdout).toMatch(/^✓ .*the failure was rare.*search more +npx splitbrain replay .* --runs 1020/s);
  });

  it.each([
    ['the search ends there', `${FIX} --runs 41`],
    ['the runs could not have failed', '--set options.refusesWrites=true --runs 45'],
  ])('no provisional line appears if %s', async (_, flags) => {
    writeRepro();
    expect((await place.run(`replay repro.json ${flags}`.split(' '))).stderr).not.toContain('provisional');
  });

  it('the search shows its progress', async () => {
    writeRepro();
    const { stderr } = await place.run(`replay repro.json ${FIX} --runs 5`.split(' '), { columns: 120 });
    expect(stderr).toMatch(/the saved run passes; tried 2 mutated repros and 1 seed of about 2\b/);
  });

  it('the repro of a passing run starts no search', async () => {
    writeRepro({ property: undefined });
    expect(await reportOf(`replay repro.json ${FIX}`)).not.toHaveProperty('search');
  });
});

describe('an invariant whose field', () => {
  /** The count exceeds its limit unless it is capped. `field` stands for its name in the code. */
  const COUNTER = `import { defineProtocol, ms } from 'splitbrain';
import { defineScenario } from 'splitbrain/scenarios';

const protocol = defineProtocol({
  name: 'counter',
  options: { field: 'count', cap: 9 },
  volatile: () => ({}),
  onStart: (node) => node.setTimer('tick', ms(10)),
  onTimer: {
    tick({ volatile, options: { field, cap } }) {
      volatile[field] = Math.min(cap, (volatile[field] ?? 0) + 1);
    },
  },
  invariants: [{ name: 'Bound', says: 'The count stays 0.', memory: () => null,
    disabled: ({ cap }) => (cap === 5 ? 'it is switched off' : null),
    afterStep: (_, { volatile }) => (volatile.count > 0 ? 'too many' : null) }],
});

export const scenario = defineScenario({ protocol, name: 'counter', summary: 'A counter.', nodes: 1, until: '50ms', swarm: {} });
`;

  it.each([
    [
      'was renamed leaves a gap',
      'field=total',
      /\? undecided: there is no violation .* Bound: never seen to fail.* volatile.count, which no node/,
    ],
    ['now has right values confirms the fix', 'cap=0', /✓ the failure is gone/],
  ])('%s', async (_, edit, verdict) => {
    place.write('counter.mjs', COUNTER);
    writeRepro({ scenario: 'counter', file: 'counter.mjs', property: 'Bound', plan: { nodes: 1, until: '50ms' } });
    expect(await textOf(`replay repro.json --set options.${edit} --runs 41`)).toEqual({
      status: edit === 'cap=0' ? 0 : 3,
      text: expect.stringMatching(verdict),
    });
  });

  it.each([
    { runs: 1, sign: '?' },
    { runs: 41, sign: '?' },
  ])('is no longer examined gets $sign from $runs runs', async ({ runs, sign }) => {
    place.write('counter.mjs', COUNTER);
    writeRepro({ scenario: 'counter', file: 'counter.mjs', property: 'Bound', plan: { nodes: 1, until: '50ms' } });
    const { text } = await textOf(`replay repro.json --set options.cap=5 --runs ${runs}`);
    expect([text.match(/[✓✗!?]/g), text]).toEqual([[sign], expect.stringMatching(/Bound: .*it is switched off/)]);
  });
});

describe('the seed in a report', () => {
  it('is not named for a variation that hangs, because it need not repeat that', NIGHTLY, () => {
    place.write('hangs.mjs', SOURCE.replace('onMessage:', 'onStart() { for (;;); },\n  onMessage:'));
    writeRepro({ file: 'hangs.mjs', origin: { seed: '2', variation: 3 } });
    const { stdout } = place.spawn(['replay', 'repro.json'], { env: { SPLITBRAIN_HANG_MS: '500' } });
    expect(stdout).toMatch(/^✗ repro.json +mutated repro 3 +violation/);
  });

  it('is that of the campaign, and not one that the shrinker derived', async () => {
    writeRepro();
    expect((await textOf('replay repro.json')).text).toMatch(/^✗ the failure still occurs ✗ register seed 2 violation/);
  });

  it('repeats its failure also if it has a suffix, and stays in the shrunk repro', async () => {
    const [found] = (await reportOf('fuzz register.mjs --seed nightly')).failures;
    const [again] = (await reportOf(`fuzz register.mjs --seed ${found.seed} --runs 1 --no-shrink`)).failures;
    expect(again).toMatchObject({ seed: 'nightly-1', digest: found.digest });
    const { origin } = JSON.parse(readFileSync(place.path(found.small.repro), 'utf8'));
    expect(origin).toEqual({ seed: 'nightly-1', strategy: 'dense', runs: 1 });
  });
});
