import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { inMacrotask } from '../../../host/api/runtime.js';
import { runScenario, scenarioNamed, withSettings } from '../../../host/api/scenarios.js';
import { printed, runPrograms, scenarioOf } from '../programs.js';
import { sampled } from '../../optional.js';

const seeds = (count) => Array.from({ length: count }, (_, i) => String(i + 1));
const denying = (fault) => ({ tolerates: { [fault]: false } });

describe('splitWrites: false', () => {
  /** n2 writes messages of these sizes, some in one step, and n1 prints the size of each read. */
  const sending = (sizes) => `const net = require('net');
    if (process.env.HOSTNAME === 'n1')
      net.createServer((socket) => socket.on('data', (data) => console.log(data.length))).listen(80);
    else {
      const socket = net.connect(80, 'n1');
      socket.on('connect', () => ${JSON.stringify(sizes)}.forEach((size, i) =>
        setTimeout(() => socket.write('x'.repeat(size)), 10 * (i >> 1))));
    }`;
  const pause = { do: 'pause', target: 'n1', at: '30ms', for: '40ms' };
  const readsOf = async (sizes, seed, swarm) => {
    const setup = { nodes: 2, faults: [pause], network: { loss: 0.1 }, until: '200s', ...(swarm && { swarm }) };
    return printed(await runPrograms(sending(sizes), setup, { seed }), 'n1').map(Number);
  };

  it('gives each write to one read, whatever its size and the faults', async () => {
    const sizes = fc.array(fc.integer({ min: 1, max: 6000 }), { minLength: 1, maxLength: 20, size: 'max' });
    const isWhole = async (written, seed) => {
      expect(await readsOf(written, String(seed), denying('splitWrites'))).toEqual(written);
    };
    await fc.assert(fc.property(sizes, fc.nat(), isWhole), { seed: 1, numRuns: 25 });
  });

  it('keeps apart the writes that wait for a connection, but not those that are corked', async () => {
    const main = `const net = require('net');
      if (process.env.HOSTNAME === 'n1') net.createServer((socket) => socket.on('data', (data) => console.log(String(data)))).listen(80);
      else {
        const socket = net.connect(80, 'n1');
        for (const text of ['a', 'b', 'c']) socket.write(text);
        setTimeout(() => (socket.cork(), socket.write('d'), socket.write('e'), socket.uncork()), 500);
      }`;
    expect(printed(await runPrograms(main, { nodes: 2, swarm: denying('splitWrites') }))).toEqual([
      'a',
      'b',
      'c',
      'de',
    ]);
  });

  it('is suggested for writes that one read has joined, but not for a single write', async () => {
    const hazardsOf = async (sizes) => {
      const hazards = [];
      const host = { onHazard: ({ kind }) => hazards.push(kind) };
      await runPrograms(sending(sizes), { nodes: 2, faults: [pause] }, { host });
      return hazards;
    };
    expect(await hazardsOf([5])).toEqual([]);
    expect(await hazardsOf(Array(12).fill(5))).toContain('joined-writes');
  });

  it('is not the default', async () => {
    const sizes = Array(20).fill(3000);
    const reads = await readsOf(sizes, '1');
    expect(reads.some((size) => size < 3000)).toBe(true);
    expect(reads.some((size) => size > 3000)).toBe(true);
  });

  it('is refused for handlers', () =>
    expect(() => withSettings(scenarioNamed('raft/stormy'), { 'swarm.tolerates.splitWrites': 'false' })).toThrow(
      'this setting requires programs, but raft has handlers',
    ));
});

describe('lostWrites: false', () => {
  const main = `const fs = require('fs');
    if (fs.existsSync('/data/log')) console.log(fs.readFileSync('/data/log', 'utf8'));
    else fs.writeFileSync('/data/log', 'acknowledged');
    setInterval(() => {}, 1000);`;
  const faults = [{ do: 'crash', scope: 'machine', target: 'n1', at: '1s', for: '1s' }];
  const survivals = async (setup) => {
    let count = 0;
    for (const seed of seeds(8))
      count += Number(printed(await runPrograms(main, { faults, ...setup }, { seed })).includes('acknowledged'));
    return count;
  };

  it('holds in a run without the fuzzer', async () => {
    expect(await survivals({})).toBeLessThan(8);
    expect(await survivals({ swarm: denying('lostWrites') })).toBe(8);
    expect(await survivals({ swarm: { disk: false } })).toBe(8);
  });
});

describe('tornWrites: false', () => {
  const SAVES = {
    writeFileSync: `fs.writeFileSync('/data/state', text)`,
    writeFile: `await fs.promises.writeFile('/data/state', text)`,
    'two writes': `const fd = fs.openSync('/data/state', 'w');
      for (const part of [text.slice(0, 5), text.slice(5)]) fs.writeSync(fd, part);
      fs.closeSync(fd)`,
    'a file handle': `const handle = await fs.promises.open('/data/state', 'w');
      await handle.writeFile(text);
      await handle.close()`,
    'writeFile beside other output': `const saving = fs.promises.writeFile('/data/state', text);
      const timer = setInterval(() => console.log('busy'), 1);
      await saving;
      clearInterval(timer)`,
    'a rename without a sync': `fs.writeFileSync('/data/new', text); fs.renameSync('/data/new', '/data/state')`,
  };
  /** Prints the version that it finds at its start, and each one that it has saved. */
  const saving = (save) => `import fs from 'node:fs';
    const found = fs.existsSync('/data/state') ? JSON.parse(fs.readFileSync('/data/state', 'utf8')).version : 0;
    console.log('found', found);
    for (let version = found + 1; ; version++) {
      await new Promise((resolve) => setTimeout(resolve, 1000));
      const text = JSON.stringify({ version, padding: 'x'.repeat(9000) });
      ${save};
      console.log('saved', version);
    }`;
  const crashes = (scope) =>
    [1, 2, 3, 4, 20].flatMap((nth) => [
      { do: 'crash', scope, target: 'n1', when: { systemCall: 'write', nth }, for: '10ms' },
      { do: 'crash', scope, target: 'n1', at: `${1000 * nth + 5500}ms`, for: '10ms' },
    ]);

  async function runsOf(save, scope, swarm) {
    const scenario = scenarioOf({ 'main.mjs': saving(save) }, { until: '30s', ...(swarm && { swarm }) });
    const runs = [];
    for (const fault of crashes(scope))
      for (const seed of seeds(2)) {
        const faults = scenarioOf({ 'main.mjs': '' }, { faults: [fault], until: '30s' }).faults;
        runs.push(await inMacrotask(() => runScenario(scenario, { seed, faults, trace: 'events' })));
      }
    return runs;
  }
  const failures = (runs) => runs.flatMap(({ violations }) => violations.map(({ message }) => message));
  const versionsLost = (run) => {
    const lines = printed(run).filter((line) => /^(found|saved)/.test(line));
    const restart = lines.findLastIndex((line) => line.startsWith('found'));
    const versionAt = (index) => Number(lines[index].split(' ')[1]);
    return restart === 0 ? 0 : versionAt(restart - 1) - versionAt(restart);
  };

  it.each(sampled(Object.keys(SAVES), { every: 6, from: 1 }))(
    'lets a power failure lose versions, but leave only whole ones, with %s',
    async (name) => {
      expect(failures(await runsOf(SAVES[name], 'machine'))).not.toEqual([]);
      const runs = await runsOf(SAVES[name], 'machine', denying('tornWrites'));
      expect(failures(runs)).toEqual([]);
      expect(runs.some((run) => versionsLost(run) > 0)).toBe(true);
    },
  );

  it.each(sampled(Object.keys(SAVES), { every: 6, from: 2 }))(
    'lets a killed process lose no saved version, with %s',
    async (name) => {
      const runs = await runsOf(SAVES[name], 'process', denying('tornWrites'));
      expect(failures(runs)).toEqual([]);
      expect(runs.filter((run) => versionsLost(run) > 0)).toEqual([]);
    },
  );

  it('does not follow from disk: false', async () =>
    expect(failures(await runsOf(SAVES.writeFileSync, 'process', { disk: false }))).not.toEqual([]));

  it('keeps the writes to a file that is still open', async () => {
    const main = `const fs = require('fs');
      if (fs.existsSync('/data/log')) console.log(fs.readFileSync('/data/log', 'utf8'));
      else fs.writeSync(fs.openSync('/data/log', 'w'), 'acknowledged');
      setInterval(() => {}, 1000);`;
    const faults = [{ do: 'crash', scope: 'process', target: 'n1', at: '1s', for: '1s' }];
    expect(printed(await runPrograms(main, { faults, swarm: denying('tornWrites') }))).toContain('acknowledged');
  });
});
