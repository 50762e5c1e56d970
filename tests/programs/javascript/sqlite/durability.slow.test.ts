import { describe, expect, test } from 'vitest';
import { ms, type Fault } from '../../../../engine/index.js';
import { runScenario, type ScenarioRun } from '../../../../harness/index.js';
import { inMacrotask } from '../../../../programs/index.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { printed, runPrograms, scenarioOf } from '../../programs.js';
import { lacksPackages } from '../../test-packages.js';
import { byTier, sampled } from '../../../optional.js';

const NODE = `new (require('node:sqlite').DatabaseSync)('app.db')`;
const BETTER = `require('better-sqlite3')('app.db')`;

/** Each transaction adds a row to two tables. The second incarnation reports what it finds, instead of writing. */
const ledger = (journal: string, synchronous: string): string => `
  const isFirst = !require('fs').existsSync('app.db');
  const db = ${NODE};
  const value = (sql) => Object.values(db.prepare(sql).get())[0];
  splitbrain.expose(() => ({ tables: value('SELECT count(*) FROM sqlite_schema') }));
  if (isFirst) {
    db.exec(\`PRAGMA synchronous = EXTRA; PRAGMA journal_mode = ${journal}; CREATE TABLE a (x); CREATE TABLE b (x);
      PRAGMA synchronous = ${synchronous}\`);
    setTimeout(() => {
      for (let n = 1; n <= 2; n++) {
        db.exec('BEGIN; INSERT INTO a VALUES (randomblob(99)); INSERT INTO b VALUES (1); COMMIT');
        console.log('acknowledged');
      }
      db.exec('PRAGMA wal_checkpoint(TRUNCATE)');
      require('fs').mkdirSync('end');
    }, 5);
  } else console.log(value('PRAGMA integrity_check'), value('SELECT count(*) FROM a'), value('SELECT count(*) FROM b'));`;

function outcomeOf(run: ScenarioRun): 'intact' | 'lost' | 'corrupt' {
  const lines = printed(run);
  const [, a, b] = lines.map((line) => /^ok (\d) (\d)$/.exec(line)).find(Boolean) ?? [];
  if (a === undefined || a !== b) return 'corrupt';
  return Number(a) < lines.filter((line) => line === 'acknowledged').length ? 'lost' : 'intact';
}

/** Crashes the ledger before each of its system calls in turn, and returns the kinds of outcome. */
async function outcomes(journal: string, synchronous: string, scope: string, seeds: number): Promise<string[]> {
  const scenario = scenarioOf({ 'main.js': ledger(journal, synchronous) }, { until: '50ms' });
  const found = new Set<string>();
  return inMacrotask(() => {
    for (let i = 0; ; i++) {
      const when = { systemCall: '*', from: ms(2), nth: 1 + Math.floor(i / seeds) };
      const faults = [{ do: 'crash', target: 'subject', scope, when, for: ms(10) } as Fault];
      const run = runScenario({ ...scenario, faults }, { seed: `${i}`, trace: 'events' });
      if (run.result.strikes[0] === 0) return [...found].sort();
      found.add(outcomeOf(run));
    }
  });
}

// The guarantees are those in SQLite's documentation of `PRAGMA synchronous`.
describe('a crash at any system call', () => {
  test.each(
    sampled(
      [
        ['WAL', 'FULL', ['intact']],
        ['WAL', 'NORMAL', ['intact', 'lost']],
        ['DELETE', 'EXTRA', ['intact']],
        // The removal of the journal is not synced. If the journal comes back, it undoes the last commit.
        ['DELETE', 'FULL', ['intact', 'lost']],
        ['TRUNCATE', 'FULL', ['intact']],
        ['DELETE', 'OFF', ['corrupt', 'intact', 'lost']],
      ],
      { every: 3, from: 1 },
    ),
  )('of the machine, with %s and %s, leaves the database %j', async (journal, synchronous, expected) => {
    expect(await outcomes(journal, synchronous, 'machine', 2)).toEqual(expected);
  });

  test.each([
    ['WAL', ['intact']],
    ['DELETE', ['intact']],
    ['MEMORY', ['corrupt', 'intact']],
  ])('of the process, with %s and no syncs, leaves the database %j', async (journal, expected) => {
    expect(await outcomes(journal, 'OFF', 'process', 1)).toEqual(expected);
  });

  test('ends a loop that retries', async () => {
    const program = `const db = ${NODE}; for (;;) try { db.exec('CREATE TABLE t (x)'); break; } catch {}`;
    const faults = [{ do: 'crash', target: 'subject', scope: 'process', when: { systemCall: 'write' } } as Fault];
    expect((await runPrograms(program, { faults })).violations).toEqual([]);
  });
});

describe('fuzzing a store', () => {
  test.for(
    sampled(
      [
        [NODE, 'journal_mode = WAL; PRAGMA synchronous = NORMAL', true],
        [NODE, 'synchronous = OFF', true],
        [NODE, 'journal_mode = WAL', false],
        [BETTER, 'journal_mode = WAL', true],
        [BETTER, 'journal_mode = WAL; PRAGMA synchronous = FULL', false],
      ] as const,
      { every: 3, from: 1 },
    ),
  )('in %s with %s finds a lost write: %s', async ([open, pragma, isFound], { skip }) => {
    skip(open === BETTER && lacksPackages);
    const program = `const db = ${open};
      db.exec('PRAGMA ${pragma}; CREATE TABLE IF NOT EXISTS kv (key PRIMARY KEY, value)');
      splitbrain.serve({
        write: ({ key, value }) => void db.prepare('REPLACE INTO kv VALUES (?, ?)').run(key, value),
        read: ({ key }) => db.prepare('SELECT value FROM kv WHERE key = ?').get(key)?.value ?? null,
      });`;
    const operations = [{ request: 'write', args: { key: '$key', value: '$unique' } }];
    const scenario = scenarioOf(
      { 'main.js': program },
      {
        define: { requests: ['write', 'read'] },
        clients: { count: 1, keys: 20, think: '50ms', operations },
        check: { consistency: 'linearizable', model: 'kv' },
        swarm: { families: ['crash'] },
        until: '1s',
      },
    );
    const seeds = Array.from({ length: isFound ? 25 : byTier(8, 25) }, (_, i) => `${i}`);
    const fails = (seed: string): boolean => fuzzSeed(scenario, seed, { settings: {} }).repro !== null;
    expect(await inMacrotask(() => seeds.some(fails))).toBe(isFound);
  });
});
