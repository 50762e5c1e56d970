import { spawn, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import { catalogue } from '../../scenarios/index.js';
import { addsFaults } from '../../harness/swarm/adds-faults.js';

const script = fileURLToPath(new URL('soak.js', import.meta.url));

function soak(...options: string[]): {
  readonly status: number | null;
  readonly lines: string[];
  readonly err: string;
} {
  const { status, stdout, stderr } = spawnSync(process.execPath, [script, ...options], { encoding: 'utf8' });
  return { status, lines: stdout.trimEnd().split('\n'), err: stderr };
}

describe('npm run soak', () => {
  it('prints a row for each campaign, with the marks that no seed reached', () => {
    const { status, lines } = soak(
      '--runs',
      '3',
      ...['lcr', 'zab/zookeeper/stormy'].flatMap((name) => ['--only', name]),
    );
    expect(lines[0]).toMatch(
      /^scenario +seeds +failures +undecided +seconds +runs\/s +marks never reached; faults never injected$/,
    );
    const rows = lines.slice(1, 3).join('\n');
    expect(rows).toMatch(/^lcr\/stormy +3 +0 +0 +\d+\.\d +\d+ {3}too-late$/m);
    // A storm named after a protocol variant must still find the protocol's marks.
    expect(rows).toMatch(/^zab\/zookeeper\/stormy +3 /m);
    expect(lines[3]).toBe('2 campaigns: nothing failed');
    expect(status).toBe(0);
  });

  it('on Ctrl-C, reports the results so far and the campaigns not started', async () => {
    const child = spawn(process.execPath, [script, '--only', 'flood-max', '--only', 'lcr']);
    let out = '';
    child.stdout.setEncoding('utf8').on('data', (text: string) => {
      // The header is printed just before the first campaign starts.
      if (out === '') child.kill('SIGINT');
      out += text;
    });
    const status = await new Promise((resolve) => child.once('close', resolve));
    expect(out.trimEnd().split('\n').at(-1)).toBe('1 campaign: interrupted, 2 not started; nothing failed');
    expect(status).toBe(130);
  });

  it('exits with 1 if a seed fails, and prints the command that reproduces it', { timeout: 300_000 }, () => {
    const { status, lines } = soak('--runs', '4', '--only', 'lcr/stormy', '--bug', 'relays-smaller');
    expect(lines[1]).toMatch(/^lcr\/stormy +4 +[1-4] /);
    expect(lines[2]).toMatch(/^ {4}seed \d: \S/);
    expect(lines[3]).toMatch(/^ {4}npx splitbrain replay \.splitbrain\/soak\/lcr-stormy-relays-smaller-\d\.json$/);
    expect(lines.at(-1)).toBe('1 campaign: 1 failed');
    expect(status).toBe(1);
  });

  it('exits with 1 if a campaign crashes', () => {
    expect(soak('--runs', '2', '--only', 'lcr', '--bug', 'no-such-bug')).toMatchObject({ status: 1 });
  });

  it('rejects unknown scenarios and options', () => {
    expect(soak('--only', 'nothing')).toMatchObject({ status: 2, err: expect.stringContaining('raft/stormy') });
    expect(soak('--fast')).toMatchObject({ status: 2, err: expect.stringContaining('usage') });
  });

  it('has a storm for every protocol that has a swarm scenario', () => {
    const swarms = catalogue.filter(
      (entry) => entry.kind === 'scenario' && entry.input.swarm !== undefined && addsFaults(entry),
    );
    const stormy = new Set(catalogue.map(({ name }) => name).filter((name) => /\/stormy(-|$)/.test(name)));
    expect(swarms.filter(({ protocol }) => !stormy.has(`${protocol.name}/stormy`))).toEqual([]);
  });
});

describe('npm run table', () => {
  const table = fileURLToPath(new URL('table.js', import.meta.url));

  it("reports a protocol's bugs, campaign results and message counts", () => {
    const folder = mkdtempSync(join(tmpdir(), 'table-'));
    const soak = join(folder, 'soak.txt');
    writeFileSync(soak, 'lcr/stormy    10  3  0  1.0  10   –\nlcr/stormy    10000  0  0  28.1  356   too-late\n');
    const options = ['--seeds', '1', '--only', 'lcr', '--soak', soak];
    const { status, stdout } = spawnSync(process.execPath, [table, ...options, '--json'], { encoding: 'utf8' });
    rmSync(folder, { recursive: true });
    expect(status).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject([
      {
        protocol: 'lcr',
        bugs: [
          { bug: 'relays-smaller', found: 1, of: 1, seeds: 1 },
          { bug: 'halts-before-relaying', seeds: 1 },
        ],
        soak: [{ scenario: 'lcr/stormy', runs: 10000, failures: 0 }],
        messages: [{ measured: 20, predicted: 20, formula: 'n(n + 1)/2 + n' }],
      },
    ]);
  });
});
