import { existsSync, readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { isolationLevels } from '../../../checkers/index.js';
import { executeCheck } from '../../../host/workers/jobs/check-job.js';
import { checkShape } from '../../../analysis/report/json/reports.js';
import { Workplace, type Done } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
  place.write('opposite.edn', OPPOSITE);
  place.write('skew.edn', SKEW);
});
afterAll(() => place.remove());

// Two clients see two writes in opposite orders. This satisfies causal consistency, but not causal convergence.
const OPPOSITE = `{:process 1 :type :invoke :f :write :key :x :value 1}
{:process 1 :type :ok :f :write :key :x :value 1}
{:process 2 :type :invoke :f :write :key :x :value 2}
{:process 2 :type :ok :f :write :key :x :value 2}
{:process 1 :type :invoke :f :read :key :x :value nil}
{:process 1 :type :ok :f :read :key :x :value 2}
{:process 2 :type :invoke :f :read :key :x :value nil}
{:process 2 :type :ok :f :read :key :x :value 1}
`;

const SKEW = `[{:type :invoke, :process 0, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:type :invoke, :process 1, :f :txn, :value [[:r :y nil] [:append :x 2]]}
{:type :ok, :process 0, :f :txn, :value [[:r :x nil] [:append :y 1]]}
{:type :ok, :process 1, :f :txn, :value [[:r :y nil] [:append :x 2]]}]
`;

function check(...argv: string[]): Promise<Done> {
  return place.run(['check', ...argv]);
}

describe('check --certify', () => {
  it('confirms both verdicts', async () => {
    // The format of Jepsen's independent tests is detected and reported.
    place.write('pairs.edn', OPPOSITE.replaceAll(/:key :x :value (\w+)/g, ':value [:x $1]'));
    const argv = ['pairs.edn', '--model', 'kv', '--certify'];
    const bad = await check(...argv);
    expect(bad.status).toBe(1);
    expect(bad.stdout).toContain('not linearizable (key x)');
    expect(bad.stdout).toContain('certified: confirmed by an independent checker');
    expect(bad.stdout).toMatch(/values were read as \[key value\] pairs.*--no-independent if they are not\n$/);
    const json = JSON.parse((await check(...argv, '--json')).stdout) as { takenForPairs?: boolean };
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ verdict: 'violation', certified: true, takenForPairs: true });
    const whole = JSON.parse((await check(...argv, '--json', '--no-independent')).stdout) as typeof json;
    expect(whole.takenForPairs).toBeUndefined();
    expect(whole).toMatchObject({ verdict: 'violation', keys: [{ operations: 4 }] });
  });
  it('confirms an isolation level with a commit order', async () => {
    const holds = await check('skew.edn', '-c', 'snapshot-isolation', '--certify');
    expect([holds.status, holds.stdout]).toEqual([
      0,
      expect.stringContaining('certified: confirmed by an independent checker'),
    ]);
    const json: unknown = JSON.parse((await check('skew.edn', '--certify', '--json')).stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ verdict: 'violation', certified: false });
  });
});

describe('check --explain', () => {
  it('shows why a verdict is ok', async () => {
    place.write('fine.edn', OPPOSITE.replace(/value 1}\n$/, 'value 2}\n'));
    const argv = ['fine.edn', '--model', 'kv', '--explain'];
    const { status, stdout } = await check(...argv);
    expect([status, stdout]).toEqual([
      0,
      expect.stringContaining(
        'an order that explains the results\n    x: write x=1; write x=2; read x → 2; read x → 2\n',
      ),
    ]);
    expect((await check(...argv, '-c', 'causal')).stdout).toContain(
      'causal is not defined by a single order of all operations',
    );
    expect((await check('skew.edn', '-c', 'snapshot-isolation', '--explain')).stdout).toMatch(
      /explains the results\n {4}T\d: .*; T\d: /,
    );
  });
});

describe('information that a history lacks', () => {
  it('can be given explicitly or inferred from reads, and the output names the source', async () => {
    place.write(
      'zero.edn',
      '{:process 0 :type :invoke :f :read :value nil}\n{:process 0 :type :ok :f :read :value 0}\n',
    );
    const argv = ['zero.edn', '--model', 'register'];
    const guessed = await check(...argv, '--certify');
    expect([guessed.status, guessed.stdout]).toEqual([
      0,
      expect.stringMatching(/^✓ linearizable.*\n {2}starts at 0, as read → 0 shows; --initial overrides it\n/),
    ]);
    const json: unknown = JSON.parse((await check(...argv, '--json')).stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ verdict: 'ok', assumed: { initial: [{ value: 0, by: 0, text: 'read → 0' }] } });
    expect((await check(...argv, '--initial', '0')).stdout).toMatch(/^✓ linearizable.*\n$/);
    expect((await check(...argv, '--initial', 'nil')).status).toBe(1);
    expect((await check(...argv, '--initial', '"0"')).status).toBe(1);
  });
  it('--nil sets the meaning of null', async () => {
    place.write('null.edn', OPPOSITE.replace(/value 1}\n$/, 'value nil}\n').replaceAll(':key :x ', ''));
    const argv = ['null.edn', '--model', 'register'];
    expect((await check(...argv)).stdout).toContain('pass --nil unknown to ignore such reads');
    expect((await check(...argv, '--nil', 'unknown')).status).toBe(0);
    expect((await check(...argv, '--nil', 'none')).stderr).toContain('expected absent or unknown, got "none"');
  });
  it('--initial is rejected for a model without an initial value', async () => {
    const { status, stderr } = await check('opposite.edn', '--model', 'queue', '--initial', '0');
    expect([status, stderr]).toEqual([2, expect.stringContaining('model queue has no initial value')]);
  });
  it('a history or a run without any replies is not checked', async () => {
    place.write(
      'lost.edn',
      '{:process 0 :type :invoke :f :write :value 5}\n{:process 0 :type :info :f :write :value 5}\n',
    );
    const { status, stdout } = await check('lost.edn', '--model', 'register');
    expect([status, stdout]).toEqual([3, expect.stringContaining('? not checked: no operation is known')]);
    const txn = OPPOSITE.replaceAll(':type :ok', ':type :fail').replaceAll(
      /:f :\w+ :key :x :value \w+/g,
      ':f :txn :value [[:r 1 nil]]',
    );
    place.write('failed.edn', txn);
    expect((await check('failed.edn')).status).toBe(3);
    const run = await place.run(['run', 'raft/leader-crash', '--set', 'until=180ms']);
    expect([run.status, run.stdout]).toEqual([3, expect.stringContaining('no operation is known to have taken')]);
  });
});

describe('check --history', () => {
  it.each(['.jsonl', '.edn', '.txt'])('converts the history to %s', async (ending) => {
    const file = `anew${ending}`;
    expect((await check('opposite.edn', '--model', 'kv', '--history', file)).status).toBe(1);
    const again = await check(file, '--model', 'kv', '--no-independent');
    expect([again.status, again.stdout]).toEqual([1, expect.stringContaining('4 operations')]);
  });

  it('writes an etcd log for one register, and no file for a history that the format cannot represent', async () => {
    place.write('one.edn', OPPOSITE.replaceAll(':key :x ', ''));
    expect((await check('one.edn', '--model', 'register', '--history', 'one.log')).status).toBe(1);
    expect(readFileSync(place.path('one.log'), 'utf8')).toMatch(/^INFO {2}jepsen\.util - 1\t:invoke\t:write\t1\n/);
    expect((await check('one.log', '--model', 'register')).status).toBe(1);

    const refused = await check('opposite.edn', '--model', 'kv', '--history', 'x.log');
    expect([refused.status, refused.stdout]).toEqual([2, '']);
    expect(refused.stderr).toContain('x.log: event 0 has a key, but this log format only supports a single register');
    expect(existsSync(place.path('x.log'))).toBe(false);
  });
});

describe('check --consistency', () => {
  it('checks one level that holds and one that does not', async () => {
    const causal = await check('opposite.edn', '--model', 'kv', '-c', 'causal');
    expect([causal.status, causal.stdout]).toEqual([0, '✓ causal   4 operations, model kv\n']);
    const convergent = await check('opposite.edn', '--model', 'kv', '-c', 'causal-convergence');
    expect(convergent.status).toBe(1);
    expect(convergent.stdout).toContain('CyclicCF');
  });
  it('checks all levels, as text and as JSON', async () => {
    const all = await check('opposite.edn', '--model', 'kv', '-c', 'all');
    expect(all.status).toBe(1);
    expect(all.stdout).toMatch(/\n {2}✓ causal {15}/);
    expect(all.stdout).toContain('✗ sequential           implies causal-convergence, which is violated');
    const json: unknown = JSON.parse((await check('opposite.edn', '--model', 'kv', '-c', 'all', '--json')).stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({
      verdict: 'violation',
      consistency: 'all',
      strongest: ['causal', 'bounded-staleness'],
    });
  });
  it('bounds', async () => {
    expect((await check('opposite.edn', '-m', 'kv', '-c', 'bounded-staleness', '--staleness', '1')).status).toBe(0);
    expect((await check('opposite.edn', '-m', 'kv', '-c', 'bounded-staleness', '--staleness', '0')).status).toBe(1);
    expect((await check('opposite.edn', '-m', 'kv', '-c', 'bounded-staleness', '--staleness', '1us')).status).toBe(1);
  });
  it.each([
    [['opposite.edn', '-m', 'kv', '-c', 'casual'], /unknown consistency level "casual"\n {2}did you mean causal/],
    [['opposite.edn', '-m', 'kv', '-c', 'serializable'], /serializable is a level for transactions/],
    [['skew.edn', '-c', 'weak-causal'], /weak-causal is a level for single operations/],
    [['opposite.edn'], /no model was given for the operations/],
    [['opposite.edn', '-m', 'kv', '--staleness', 'some'], /expected a number of versions or a duration such as 200ms/],
  ])('rejects %s', async (argv, message) => {
    const { status, stdout, stderr } = await check(...argv);
    expect([status, stdout]).toEqual([2, '']);
    expect(stderr).toMatch(message);
  });
});

describe('check --model with a workload', () => {
  const READS = `{:type :invoke, :process 0, :f :read}
{:type :ok, :process 0, :f :read, :value {0 10, 1 90}}
{:type :invoke, :process 0, :f :read}
{:type :ok, :process 0, :f :read, :value {0 5, 1 90}}
`;
  it('reports a violation as text, JSON and a diagram', async () => {
    place.write('bank.edn', READS);
    const found = await check('bank.edn', '--model', 'bank:100', '--svg', 'bank.svg');
    expect([found.status, found.stdout]).toEqual([
      1,
      '✗ bank: wrong-total   2 operations\n  wrong-total: read 2 by process 0 shows a total of 95, expected 100\n',
    ]);
    expect(readFileSync(place.path('bank.svg'), 'utf8')).toContain('bank: wrong-total');
    const json: unknown = JSON.parse((await check('bank.edn', '--model', 'bank:95', '--json')).stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ verdict: 'violation', workload: { counts: { 'wrong-total': 1 } } });
  });
  it('detects the workload from its characteristic operations', async () => {
    const transfer = ':process 1, :f :transfer, :value {:from 0, :to 1, :amount 5}}\n';
    place.write('known.edn', `${READS}{:type :invoke, ${transfer}{:type :ok, ${transfer}`);
    expect((await check('known.edn')).stdout).toMatch(/^✗ bank: wrong-total/);
  });
  it.each([
    [['--model', 'bank:much'], /bank has no parameter "much"/],
    [['--model', 'bank', '-c', 'serializable'], /bank is a workload and has no consistency levels/],
    [['--model', 'bnak'], /Did you mean bank/],
    [['--model', 'kafka'], /bank.edn:1: read is not an operation of the kafka workload; expected send, poll, txn/],
  ])('rejects %s', async (argv, message) => {
    place.write('bank.edn', READS);
    const { status, stderr } = await check('bank.edn', ...argv);
    expect(status).toBe(2);
    expect(stderr).toMatch(message);
  });
});

describe('check --steps and --memory', () => {
  it('give an undecided result with the budget used, as text and as JSON', async () => {
    const few = await check('opposite.edn', '--model', 'kv', '-c', 'all', '--steps', '3');
    expect(few.status).toBe(3);
    expect(few.stdout).toContain('? undecided; no level is known to hold   4 operations, model kv');
    expect(few.stdout).toContain('? causal               the step budget ran out after 0 steps and 0.0 MB');
    const argv = ['skew.edn', '-c', 'serializable', '--memory', '0KB', '--json'];
    const open = await check(...argv);
    expect(open.status).toBe(3);
    const json: unknown = JSON.parse(open.stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ exhausted: 'memory', memoryBytes: 0, isolation: { graph: { complete: false } } });
    expect((await check(...argv)).stdout).toBe(open.stdout);
    expect((await check('opposite.edn', '--model', 'kv', '--steps', '1k', '--memory', '1MB')).status).toBe(1);
  });
  it('must be integers', async () => {
    for (const wrong of [
      ['--steps', '1.5M'],
      ['--steps', '-1'],
      ['--memory', '100'],
      ['--memory', '1mb'],
    ])
      expect((await check('opposite.edn', '--model', 'kv', ...wrong)).status).toBe(2);
  });
});

it('check can be interrupted while it is reading', async () => {
  const lines = ['invoke', 'ok'].map((type) => `${JSON.stringify({ process: 0, type, f: 'read', value: null })}\n`);
  let pieces = 0;
  const source = {
    *[Symbol.iterator]() {
      for (;;) yield lines[pieces++ % 2]!;
    },
  } as unknown as readonly string[];
  const job = { kind: 'check', file: '-', source, flags: { format: 'jsonl' }, colour: false, columns: 80 } as const;
  await expect(executeCheck(job, () => pieces === 100)).rejects.toThrow('interrupted while reading');
});

describe('check with a folder as input', () => {
  it('accepts a Jepsen or Maelstrom run folder, or picks the newest run in a store folder', async () => {
    place.write('store/lin-kv/run/history.edn', OPPOSITE);
    place.write('store/latest/history.edn', SKEW);
    expect((await check('store/lin-kv/run', '-m', 'kv', '-c', 'causal')).status).toBe(0);
    expect((await check('store')).stdout).toContain('G2-item');
    place.write('attached/20240501T100000/history.txt', '0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n');
    expect((await check('attached', '-m', 'register')).stdout).toContain('1 operation,');
    place.write('nothing/x.txt', '');
    expect(await check('nothing')).toMatchObject({
      status: 2,
      stderr: expect.stringMatching(/no history found in the folder.*\n.*looked for: history\.edn/),
    });
  });
  it('finds the newest run if the links are missing', async () => {
    place.write('packed/lin-kv/20240820T082634.633-0500/history.edn', OPPOSITE);
    place.write('packed/append/20240821T090000.000-0500/history.edn', SKEW);
    place.write('packed/append/20240820T090000.000-0500/history.edn', OPPOSITE);
    expect((await check('packed')).stdout).toContain('G2-item');
    expect((await check('packed/append')).stdout).toContain('G2-item');
    expect((await check('packed/lin-kv', '-m', 'kv', '-c', 'causal')).status).toBe(0);
  });
  it("rejects Jepsen's binary format", async () => {
    place.write('binary/test.jepsen', 'JEPSEN');
    expect((await check('binary')).stderr).toMatch(
      /test\.jepsen is in a binary format.*\n.*pass the run's history\.edn/,
    );
    place.write('binary/history.edn', SKEW);
    expect((await check('binary/test.jepsen')).stderr).toContain('pass the history.edn in the same folder');
    expect((await check('binary')).stdout).toContain('G2-item');
  });
});

describe('check --html and --svg', () => {
  it('write a report and a diagram of the violations', async () => {
    const argv = ['opposite.edn', '-m', 'kv', '-c', 'all', '--html', 'page.html', '--svg', 'picture.svg'];
    expect((await check(...argv)).status).toBe(1);
    const page = readFileSync(place.path('page.html'), 'utf8');
    expect(page).toContain('not causal-convergence: CyclicCF');
    expect(readFileSync(place.path('picture.svg'), 'utf8')).toContain('not causal-convergence: CyclicCF');
  });
  it('cannot both write to the same file', async () => {
    expect((await check('skew.edn', '--html', 'one', '--svg', 'one')).status).toBe(2);
  });
});

describe('check with a transactional history', () => {
  it('detects transactions from their operations, and checks an isolation level', async () => {
    const strict = await check('skew.edn');
    expect(strict.status).toBe(1);
    expect(strict.stdout).toContain('G2-item, write skew   SQL: write skew (A5B)');
    expect((await check('skew.edn', '--consistency', 'snapshot-isolation')).status).toBe(0);
    expect((await check('skew.edn', '--model', 'list-append', '-c', 'serializable')).status).toBe(1);
  });
  it('prints JSON', async () => {
    const json: unknown = JSON.parse((await check('skew.edn', '--json')).stdout);
    expect(checkShape.parse(json)).toEqual(json);
    expect(json).toMatchObject({ model: 'list-append', isolation: { strongest: ['strong-snapshot-isolation'] } });
  });
  it('checks causal consistency for registers', async () => {
    const missed = ['[[:w :x 1]]', '[[:r :x 1] [:w :y 1]]', '[[:r :y 1]]', '[[:r :x nil]]'].map((value, i) => {
      const process = Math.min(i, 2);
      return `{:type :invoke :process ${process} :f :txn :value ${value}}\n{:type :ok :process ${process} :f :txn :value ${value}}\n`;
    });
    place.write('causal.edn', missed.join(''));
    const { status, stdout } = await check('causal.edn', '-c', 'causal');
    expect(status).toBe(1);
    expect(stdout).toMatch(/not causal {3}4 transactions, rw-register\n {2}G-single-process/);
    expect(stdout).toContain('T6 read x = null without T0’s write of 1');
    expect((await check('causal.edn', '-c', 'read-committed')).status).toBe(0);
  });
  it('checks all isolation levels, with minimal evidence for each violation', async () => {
    const { status, stdout } = await check('skew.edn', '-c', 'all');
    expect(status).toBe(1);
    expect(stdout).toMatch(
      /^✗ strongest level with no violation found: strong-snapshot-isolation {3}2 transactions, list-append\n/,
    );
    expect(stdout).toMatch(/\n {2}✗ serializable +implies repeatable-read, which is violated\n/);
    expect(stdout).toMatch(/\n {2}✓ causal +follows from strong-snapshot-isolation/);
    expect(stdout).toMatch(/\n {2}✗ repeatable-read +G2-item, write skew {3}SQL: write skew \(A5B\), phantom \(P3\)\n/);
    expect(stdout).toContain('not seen: P0, P1, P2, P4, A5A\n');
    expect(stdout).toMatch(/\n✗ not repeatable-read\n {2}G2-item, write skew/);
    const json = JSON.parse((await check('skew.edn', '-c', 'all', '--json')).stdout) as {
      levels: { level: string; verdict: string; follows?: string; evidence?: { name: string } }[];
    };
    expect(checkShape.parse(json)).toEqual(json);
    expect(json.levels).toHaveLength(Object.keys(isolationLevels).length);
    expect(json.levels.find(({ level }) => level === 'serializable')).toMatchObject({ follows: 'repeatable-read' });
    expect(json.levels.find(({ evidence }) => evidence !== undefined)?.evidence?.name).toBe('G2-item');
  });
  it('draws its evidence', async () => {
    expect((await check('skew.edn', '-c', 'all', '--html', 'skew.html', '--svg', 'skew.svg')).status).toBe(1);
    const picture = readFileSync(place.path('skew.svg'), 'utf8');
    expect(picture).toContain('strongest level with no violation found: strong-snapshot-isolation');
    expect(picture).toContain('G2-item, write skew, SQL: write skew (A5B), phantom (P3)');
    // Expect one bar per transaction, and a labelled arrow in each direction.
    expect(picture.match(/marker-end/g)).toHaveLength(2);
    expect(picture.match(/>rw</g)).toHaveLength(2);
    expect(readFileSync(place.path('skew.html'), 'utf8')).toContain('T1 read y = [] without T0’s append of 1');
  });
  it('reports the position of an invalid transaction', async () => {
    const bad = place.write('bad.edn', SKEW.replace('[:append :x 2]]}]', '[:push :x 2]]}]'));
    expect((await check(bad)).stderr).toMatch(/bad\.edn:4: /);
  });
});

it('a scenario is checked against the level that it names', async () => {
  const run = async (level: string): Promise<number | null> =>
    (await place.run(['run', 'raft/bug-stale-read', '--bug', 'reads-local', '--set', `check.consistency=${level}`]))
      .status;
  expect([await run('sequential'), await run('regular')]).toEqual([0, 1]);
  const typo = await place.run(['run', 'raft/bug-stale-read', '--set', 'check.consistency=casual']);
  expect([typo.status, typo.stderr]).toEqual([2, expect.stringContaining('check.consistency')]);
});

describe('check reads histories from other tools', () => {
  it('and checks sessions without timestamps against the levels that apply', async () => {
    place.write('SESSIONS.TXT', 'w(1,1,0,0)\nr(1,0,1,1)\nr(1,1,1,2)\nr(1,0,1,3)\n');
    const found = await check('SESSIONS.TXT');
    expect([found.status, found.stdout]).toEqual([1, expect.stringMatching(/^✗ not strong session serializable/)]);
    expect((await check('SESSIONS.TXT', '-c', 'serializable')).status).toBe(0);
    expect(await place.refusal(['check', 'SESSIONS.TXT', '-c', 'strict-serializable'])).toContain(
      'the strongest level that can be checked is strong-session-serializable',
    );
  });

  it('and reports each kind of format error on one line', async () => {
    const ok = '{:type :ok :process 0 :f :read :value 1}\n';
    place.write('alone.edn', ok.repeat(50));
    const told = await place.refusal(['check', 'alone.edn', '--model', 'register']);
    expect(told).toMatch(/alone\.edn:1: ok of read by process 0.* \(and 49 more such events\)/);
    expect(told.trimEnd().split('\n')).toHaveLength(2);
  });
});
