import { describe, expect, test } from 'vitest';
import type { Fault } from '../../../engine/index.js';
import { inMacrotask } from '../../../programs/index.js';
import { runScenario, runScript, type ScenarioRun } from '../../../harness/index.js';
import { printed, scenarioOf, type Setup } from '../programs.js';

/** Runs a program with seeds 1, 2, 3 and so on. */
function runSeeds(program: string, count: number, setup: Setup): Promise<ScenarioRun[]> {
  const scenario = scenarioOf({ 'main.js': program }, setup);
  return inMacrotask(() =>
    Array.from({ length: count }, (_, index) => runScenario(scenario, { seed: `${index + 1}`, trace: 'events' })),
  );
}

function crashes(timesMs: number[], more: object = {}): Fault[] {
  return timesMs.map((ms) => ({ do: 'crash', target: 'all', scope: 'machine', at: ms * 1000, for: 1000, ...more }));
}

/** Each of the programs below prints `acknowledged N` once N must be durable, and `recovered N` when it starts. */
function problemOf(run: ScenarioRun): string | undefined {
  let acknowledged = 0;
  for (const line of printed(run)) {
    const [word, value] = line.split(' ');
    if (word === 'acknowledged') acknowledged = Number(value);
    if (word === 'recovered' && !/^\d+$/.test(value!)) return 'garbage';
    if (word === 'recovered' && Number(value) < acknowledged) return 'lost';
  }
  return acknowledged === 0 ? 'no progress' : undefined;
}

async function problems(program: string, setup: Setup = {}, seeds = 10): Promise<string[]> {
  const runs = await runSeeds(program, seeds, { until: '60ms', faults: crashes([20, 35, 50]), ...setup });
  return [...new Set(runs.flatMap((run) => problemOf(run) ?? []))].sort();
}

const writeAheadLog = ({ fsync = true, directorySync = true, checksum = true } = {}): string => `
  const fs = require('fs/promises');
  const { createHash } = require('crypto');
  const record = (text) => text + ' ' + createHash('md5').update(text).digest('hex').slice(0, 4) + '\\n';
  (async () => {
    const log = await fs.open('/data/wal', 'a+');
    if (${directorySync}) await (await fs.open('/data')).sync();
    let count = 0;
    let length = 0;
    for (const line of (await log.readFile('utf8')).split(/(?<=\\n)/)) {
      const [text] = line.split(' ');
      if (line === '' || (${checksum} && line !== record(text))) break;
      count = /^entry-(\\d+)-end$/.exec(text)?.[1];
      length += line.length;
    }
    console.log('recovered', count);
    await log.truncate(length);
    for (;;) {
      await log.write(record('entry-' + ++count + '-end'));
      await (${fsync} ? log.datasync() : new Promise((resolve) => setTimeout(resolve, 2)));
      console.log('acknowledged', count);
    }
  })();`;

const writeThenRename = ({ fsync = true, directorySync = true } = {}): string => `
  const fs = require('fs/promises');
  (async () => {
    let count = await fs.readFile('/data/state', 'utf8').then((text) => /^{(\\d+)}$/.exec(text)?.[1], () => 0);
    console.log('recovered', count);
    const directory = await fs.open('/data');
    for (count ??= 0; ; ) {
      await fs.writeFile('/data/state.new', '{' + ++count + '}', { flush: ${fsync} });
      await fs.rename('/data/state.new', '/data/state');
      if (${directorySync}) await directory.sync();
      console.log('acknowledged', count);
    }
  })();`;

test.each([
  ['lost', 'disk: { loseUnsynced: false, torn: 1 }', 'log: synced'],
  ['kept', 'disk: { torn: 1 }', 'log new: synced unsynced'],
])('a script decides that unsynced writes and file names are %s, despite %s', async (unsynced, disk, found) => {
  const program = `
    const fs = require('fs');
    process.chdir('/data');
    if (fs.existsSync('log')) console.log(fs.readdirSync('.').join(' ') + ': ' + fs.readFileSync('log', 'utf8'));
    const log = fs.openSync('log', 'a');
    fs.writeSync(log, 'synced');
    fs.fsyncSync(log);
    fs.fsyncSync(fs.openSync('.', 'r'));
    fs.writeSync(log, ' unsynced');
    fs.openSync('new', 'a');
    setInterval(() => {}, 1000);`;
  const { protocol } = scenarioOf({ 'main.js': program });
  for (let seed = 1; seed <= 8; seed++) {
    const script = `protocol: main\nnodes: 1\nseed: ${seed}\n${disk}\ncrash n1 unsynced: ${unsynced}\nrestart n1`;
    const { text, notChecked, run } = await inMacrotask(() => runScript(script, { protocolNamed: () => protocol }));
    expect(text).toContain(`n1 prints "${found}"`);
    expect(notChecked).toEqual([]);
    // Only the loss of the machine explains a loss of writes.
    const crash = [...run.simulation.trace!.events()].find(({ kind }) => kind === 'crash');
    if (unsynced === 'lost') expect(crash?.why).toBe('machine lost');
  }
});

// Each letter stands for a page, and 0 for a page of zeros. Only S is written with O_DSYNC.
test.each([
  ['an overwrite', "fs.writeFileSync('f', pages('ooo'), { flush: true })", ['nSn', 'nSo', 'oSo']],
  ['an append', "fs.writeFileSync('f', '', { flush: true })", ['0S', 'nS', 'nSn']],
])('a write with O_DSYNC does not sync the other pages of %s', async (_name, create, outcomes) => {
  const program = `const fs = require('fs');
    const pages = (letters) => [...letters].map((letter) => letter.repeat(4096)).join('');
    if (fs.existsSync('f')) {
      const letters = [...fs.readFileSync('f', 'latin1')].filter((_, i) => i % 4096 === 0);
      console.log(letters.join('').replaceAll('\\0', '0'));
    } else {
      ${create};
      fs.fsyncSync(fs.openSync('.'));
      fs.writeSync(fs.openSync('f', 'r+'), pages('nnn'), 0);
      fs.writeSync(fs.openSync('f', fs.constants.O_RDWR | fs.constants.O_DSYNC), pages('S'), 4096);
    }
    setInterval(() => {}, 1000);`;
  const runs = await runSeeds(program, 15, { until: '1s', faults: crashes([500]), disk: { torn: 0 } });
  expect([...new Set(runs.map((run) => printed(run).at(-1)!))].sort()).toEqual(outcomes);
});

describe('a write-ahead log', () => {
  test('survives power failures if it is correct', async () => {
    expect(await problems(writeAheadLog(), {}, 40)).toEqual([]);
  });

  test.each([
    ['fsync', 'lost'],
    ['directorySync', 'lost'],
    ['checksum', 'garbage'],
  ])('is caught without %s', async (missing, problem) => {
    expect(await problems(writeAheadLog({ [missing]: false }), {}, 20)).toEqual([problem]);
  });

  test('loses acknowledged entries on a disk whose syncs lie', async () => {
    expect(await problems(writeAheadLog(), { disk: { lyingSync: 1 } })).toEqual(['lost']);
  });

  test('needs no checksum if writes are never torn', async () => {
    expect(await problems(writeAheadLog({ checksum: false }), { disk: { torn: 0 } })).toEqual([]);
  });

  test.each<[string, Setup]>([
    ['only the process is killed', { faults: crashes([20, 35, 50], { scope: 'process' }) }],
    ['the disk loses nothing', { disk: { loseUnsynced: false } }],
    ['the fault model excludes it', { define: { faultModel: { disk: false } } }],
  ])('needs no precautions if %s', async (_, setup) => {
    expect(await problems(writeAheadLog({ fsync: false, directorySync: false, checksum: false }), setup)).toEqual([]);
  });
});

describe('write-then-rename', () => {
  test('survives power failures if it is correct', async () => {
    expect(await problems(writeThenRename(), {}, 40)).toEqual([]);
  });

  test.each([
    ['fsync', 'garbage'],
    ['directorySync', 'lost'],
  ])('is caught without %s', async (missing, problem) => {
    expect(await problems(writeThenRename({ [missing]: false }), {}, 20)).toEqual([problem]);
  });
});

describe('fileSystem: ext4', () => {
  test.each([
    ['keeps the name of a synced file', writeAheadLog({ directorySync: false }), []],
    ['writes a file before it replaces another', writeThenRename({ fsync: false }), []],
    ['still loses unsynced data', writeAheadLog({ fsync: false }), ['lost']],
    ['still undoes an unsynced rename', writeThenRename({ directorySync: false }), ['lost']],
  ])('%s', async (_, program, expected) => {
    expect(await problems(program, { define: { fileSystem: 'ext4' } })).toEqual(expected);
  });

  test.each([true, false])('is suggested only if it would have kept a lost name: %s', async (fsync) => {
    const runs = await runSeeds(writeAheadLog({ fsync, directorySync: false }), 4, {
      until: '22ms',
      faults: crashes([20]),
    });
    expect(runs.flatMap((run) => printed(run)).some((line) => line.includes('ext4'))).toBe(fsync);
  });
});

/** Returns every distinct output of a program that creates the durable file `f`, changes it, and then crashes. */
async function outcomes(initial: string, change: string, setup: Setup = {}, seeds = 16): Promise<string[]> {
  const program = `
    const fs = require('fs');
    if (!fs.existsSync('/data/f')) {
      fs.writeFileSync('/data/f', ${initial}, { flush: true });
      fs.fsyncSync(fs.openSync('/data', 'r'));
      const fd = fs.openSync('/data/f', 'r+');
      console.log('created');
      ${change};
    } else {
      fs.readFile('/data/f', 'utf8', (error, text) => console.log(error?.code ?? text.replace(/(.)\\1{511}/g, '$1*')));
    }`;
  const runs = await runSeeds(program, seeds, { until: '60s', faults: crashes([100]), ...setup });
  return [...new Set(runs.map((run) => printed(run).slice(1).join(' | ')))].sort();
}

describe('a power failure', () => {
  test('keeps a prefix of unsynced appends, and reports the loss', async () => {
    expect(await outcomes('"old"', 'fs.appendFileSync("/data/f", "ab")')).toEqual([
      'oldab',
      'power failure: /data/f lost its last 1 byte (a torn write) | olda',
      'power failure: /data/f lost its last 2 bytes | old',
    ]);
  });

  test('keeps any of the sectors of an overwrite', async () => {
    const found = await outcomes('"o".repeat(1024)', 'fs.writeSync(fd, "n".repeat(1024))', { disk: { torn: 1 } });
    expect(new Set(found.map((line) => line.slice(-4)))).toEqual(new Set(['o*o*', 'o*n*', 'n*o*', 'n*n*']));
  });

  test('can leave a rewritten file old, empty or new', async () => {
    const found = await outcomes('"old"', 'fs.writeFileSync("/data/f", "new")', { disk: { torn: 0 } });
    expect(new Set(found.map((line) => line.split('| ').at(-1)))).toEqual(new Set(['old', '', 'new']));
  });

  test('can undo the truncation of a file with a hole, and a write into the hole', async () => {
    const change = 'fs.ftruncateSync(fd, 3); fs.fsyncSync(fd); fs.writeSync(fd, "b", 2); fs.ftruncateSync(fd, 0)';
    const found = await outcomes('"a"', change, { disk: { torn: 0 } });
    expect(new Set(found.map((line) => line.split('| ').at(-1)))).toEqual(new Set(['', 'a\0b', 'a\0\0']));
  });

  test('can lose what was written after a sync began', async () => {
    const change = 'fs.writeSync(fd, "a"); fs.fsync(fd, () => {}); fs.writeSync(fd, "b")';
    expect(await outcomes('""', change)).toEqual(['ab', 'power failure: /data/f lost its last 1 byte | a']);
  });

  test('can lose what a slow sync has not finished', async () => {
    const disk = { syncLatency: { uniform: ['1s', '2s'] } } as const;
    expect(await outcomes('""', 'fs.writeSync(fd, "a"); fs.fsync(fd, () => {})', { disk })).toHaveLength(2);
  });

  test('keeps writes in synchronous mode, and writes older than the writeback interval', async () => {
    expect(await outcomes('""', 'fs.appendFileSync("/data/f", "ab", { flag: "as" })')).toEqual(['ab']);
    expect(await outcomes('""', 'fs.writeSync(fd, "ab")', { faults: crashes([31_000]) })).toEqual(['ab']);
  });

  test('can lose what an earlier, killed process wrote', async () => {
    const faults = [...crashes([50], { scope: 'process' }), ...crashes([100])];
    expect(await outcomes('"o"', 'fs.writeSync(fd, "a", 1)', { faults })).toEqual([
      'oa | oa',
      'oa | power failure: /data/f lost its last 1 byte | o',
    ]);
  });
});

describe('disk faults', () => {
  const damaged = (how: 'corrupt' | 'unreadable' | 'misdirected', field = 'f'): Setup => ({
    faults: [{ do: 'disk', target: 'all', how, field, at: 1000 }, ...crashes([100])],
  });

  test('a wiped disk is empty', async () => {
    expect(await outcomes('"old"', '', { faults: crashes([100], { disk: 'wiped' }) }, 1)).toEqual(['created']);
  });

  test('damage reaches the named file only', async () => {
    expect(await outcomes('"aaaa"', '', damaged('corrupt'), 3)).not.toContain('aaaa');
    expect(await outcomes('"aaaa"', '', damaged('corrupt', 'other'), 1)).toEqual(['aaaa']);
    expect(await outcomes('"aaaa"', '', damaged('unreadable', '/data/f'), 1)).toEqual(['EIO']);
    expect(await outcomes('"a".repeat(512) + "b".repeat(512)', '', damaged('misdirected'), 8)).toEqual([
      'a*a*',
      'b*b*',
    ]);
  });

  test.each([
    ["fs.unlinkSync('old')", 'ok | ENOSPC'],
    ["fs.truncateSync('old')", 'ok | ENOSPC'],
    ["fs.renameSync('f', 'old')", 'ok | ENOSPC'],
    ["fs.renameSync('old', 'moved')", 'ENOSPC | ENOSPC'],
    ["fs.writeFileSync('old', '')", 'ENOSPC | ENOSPC'],
  ])('after %s on a full disk, two appends of that size give %s', async (cleanUp, expected) => {
    const change = `
      const page = Buffer.alloc(4096);
      const append = () => { try { fs.appendFileSync('new', page); console.log('ok'); } catch (error) { console.log(error.code); } };
      fs.writeFileSync('old', page);
      setTimeout(() => { ${cleanUp}; append(); append(); }, 10)`;
    const faults: Fault[] = [{ do: 'disk', target: 'all', how: 'full', at: 1000 }];
    expect(await outcomes('"old"', change, { faults }, 1)).toEqual([expected]);
  });

  test('a full disk refuses appends and new files, but not overwrites', async () => {
    const change = `
      const attempt = (call) => { try { call(); console.log('ok'); } catch (error) { console.log(error.code); } };
      const append = () => fs.writeSync(fd, 'x', 3);
      setTimeout(() => [append, () => fs.mkdirSync('/tmp/d'), () => fs.writeSync(fd, 'x', 0)].forEach(attempt), 10);
      setTimeout(() => attempt(append), 30)`;
    const faults: Fault[] = [{ do: 'disk', target: 'all', how: 'full', at: 1000, for: 20_000 }];
    expect(await outcomes('"old"', change, { faults }, 1)).toEqual(['ENOSPC | ENOSPC | ok | ok']);
  });
});
