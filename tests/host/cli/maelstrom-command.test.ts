import { spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { chmodSync, readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, expect, it } from 'vitest';
import { pageFor } from '../../../host/input/files/page-for.js';
import type { Executor } from '../../../host/index.js';
import { maelstromShape, type MaelstromReport } from '../../../analysis/report/json/maelstrom-report.js';
import { NIGHTLY } from '../../optional.js';
import { ended, Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const EXAMPLE = fileURLToPath(new URL('../../../examples/maelstrom-broadcast.mjs', import.meta.url));

function command(line: string, bin: string, ...more: string[]): string[] {
  return ['maelstrom', 'test', ...line.split(' '), '--bin', bin, ...more];
}

function shellNode(name: string, text: string): string {
  chmodSync(place.path(place.write(name, `#!/bin/sh\n${text}\n`)), 0o755);
  return name;
}

/** True unless the process has ended. A killed process stays a zombie until something reaps it. */
function isRunning(pid: string): boolean {
  return /^[^Z]/.test(spawnSync('ps', ['-o', 'stat=', '-p', pid], { encoding: 'utf8' }).stdout.trim());
}

it('measures messages per operation and stable latencies', async () => {
  const line =
    '-w broadcast --node-count 4 --topology line --latency 100 --time-limit 2 --rate 100 --test-count 2 --json';
  const { status, stdout } = await place.run(command(line, EXAMPLE, '--', 'retry'));
  const report = JSON.parse(stdout) as MaelstromReport;
  expect(maelstromShape.parse(report)).toEqual(report);
  expect([status, report.seed, report.nodes]).toEqual([0, '2', 4]);
  const broadcasts = report.latencies.requests.find(({ request }) => request === 'broadcast')!.ok;
  // A message and its acknowledgement cross each of the three links once, and the longest path takes 300 ms.
  expect(report.maelstrom.messages.servers.count).toBe(6 * broadcasts);
  expect(report.maelstrom.stableLatencyUs!.max).toBeGreaterThan(250_000);
  expect(report.maelstrom.stableLatencyUs!.max).toBeLessThan(301_000);
});

it('leaves a failure that the printed command and the other commands reproduce', async () => {
  const line = '-w broadcast --nodes a,b --time-limit 2 --nemesis partition --trace t.jsonl --log-net-recv';
  const { status, stdout, stderr } = await place.run(command(line, EXAMPLE));
  expect([status, stdout.trimEnd().split('\n').at(-1)]).toEqual([1, '  shrink and explain: npx splitbrain explain']);
  expect(stderr).toMatch(/^[\d.]+ s [ab] receives from c\d: \{"type":"read","msg_id":1\}$/m);
  const [digest] = /digest \w+/.exec(stdout)!;
  const again = /reproduce: npx splitbrain (.*)/.exec(stdout)![1]!.split(' ');
  for (const argv of [again, ['replay'], ['replay', 't.jsonl']])
    expect((await place.run(argv)).stdout).toContain(digest);
});

it('is undecided if a kind of request never succeeds', async () => {
  const text = readFileSync(new URL('../programs/real/maelstrom/store-node.cjs', import.meta.url), 'utf8');
  const bin = place.write('no-cas.cjs', text.replace('cas(state, { key, from, to }) {', '$& return error(10);'));
  const { status, stdout } = await place.run(command('--time-limit 5', bin, 'lin-kv', 'lin-kv'));
  expect([status, stdout.split('\n')[0]]).toEqual([3, '? maelstrom/lin-kv   seed 1   undecided: no cas succeeded']);
});

it('rejects bad flags and programs', async () => {
  expect(await place.refusal(command('--time-limit 5s', EXAMPLE))).toContain('--time-limit: expected a number');
  expect(await place.refusal(command('--nemesis fire', EXAMPLE))).toContain('--nemesis: expected one of partition');
  expect(await place.refusal(command('--nemesis kill --real-time', EXAMPLE))).toContain('only partition works');
  expect(await place.refusal(command('-w echo', 'missing'))).toContain('cannot run missing: no such file');
  expect(await place.refusal(command('-w echo', place.write('node.py', '')))).toContain('chmod +x node.py');
  chmodSync(place.path(place.write('node.rb', '#!/no/such/ruby\n')), 0o755);
  expect(await place.refusal(command('-w echo', 'node.rb'))).toContain('the interpreter in its #! line');
});

it('runs other programs in real time, and records a trace that can be viewed but not replayed', async () => {
  // Swaps the addresses, and turns each request into its reply.
  const reply = String.raw`s/"src":\("[^"]*"\),"dest":\("[^"]*"\)/"src":\2,"dest":\1/; s/\("type":"[a-z]*\)/\1_ok/; s/msg_id/in_reply_to/`;
  const echo = shellNode('echo.sh', `while read -r line; do echo "$line" | sed '${reply}'; done`);
  const line = '-w echo --node-count 2 --time-limit 0.3 --rate 30 --trace real.jsonl';
  const { status, stdout } = await place.run(command(line, echo));
  expect([status, /echo: [1-9]\d* ok, 0 failed/.test(stdout)]).toEqual([0, true]);
  expect(stdout).toContain('cannot be replayed from a seed');
  expect(await place.refusal(['replay', 'real.jsonl'])).toContain('its nodes ran as child processes in real time');
  expect((await pageFor(place.path('real.jsonl'), { seed: '1' }, {} as Executor))()).toContain('"realTime":true');

  const crashed = await place.run(command(line, shellNode('crash.sh', 'echo "no config" >&2; exit 3')));
  expect([crashed.status, crashed.stdout]).toEqual([1, expect.stringMatching(/n0 exited with status 3[^]*no config/)]);
  const flooded = await place.run(command(line, shellNode('flood.sh', 'yes')));
  expect([flooded.status, flooded.stdout]).toEqual([1, expect.stringContaining('line 1 of its stdout is: y')]);
});

it("ends a node's processes on Ctrl-C", NIGHTLY, async () => {
  const init = '{"src":"n0","dest":"c0","body":{"type":"init_ok","in_reply_to":1}}';
  const bin = shellNode('wrapper.sh', `sleep 100 &\necho $! >&2\necho '${init}'\nwait`);
  const child = place.start(command('-w echo --node-count 1 --log-stderr', bin));
  const done = ended(child);
  const [logged] = (await once(child.stderr!, 'data')) as [Buffer];
  const pid = /n0 (\d+)/.exec(String(logged))![1]!;
  expect(isRunning(pid)).toBe(true);
  child.kill('SIGINT');
  expect((await done).status).toBe(130);
  await expect.poll(() => isRunning(pid)).toBe(false);
});

it('runs a source file with a #! line as an executable', async () => {
  const { stdout } = await place.run(command('-w echo --node-count 1', shellNode('script.rs', 'exit 7')));
  expect(stdout).toContain('exited with status 7');
});
