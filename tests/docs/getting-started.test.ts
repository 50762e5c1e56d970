import { spawn, spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { once } from 'node:events';
import { mkdirSync, readFileSync, symlinkSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, it, onTestFinished } from 'vitest';
import { ONE_PROCESS } from '../host/api/vitest-flags.js';
import { Workplace } from '../host/cli/workplace.js';
import { byTier, NIGHTLY } from '../optional.js';
import { fencesOf, type Fence } from '../tidy/repository.js';
import { commandsOf, itMatchesShownOutput, itRunsShownCommands, writeFilesOf } from './shown-output.js';

/* Follows docs/getting-started.md in order: writes the files, edits them, runs the commands and compares their output. */

const PAGE = 'docs/getting-started.md';
const PROTOCOL = 'election/protocol.ts';

const root = fileURLToPath(new URL('../../', import.meta.url));
const markdown = readFileSync(root + PAGE, 'utf8');
const fences = fencesOf(PAGE, markdown);
const place = new Workplace();
afterAll(() => place.remove());

/** Applies a `diff` block that replaces one line of the protocol. */
function applyDiff({ text }: Fence): void {
  const [removed, added] = text.split('\n').map((line) => line.slice(1));
  const protocol = readFileSync(place.path(PROTOCOL), 'utf8');
  expect(protocol).toContain(removed);
  place.write(PROTOCOL, protocol.replace(removed!, added!));
}

/** Returns the arguments of the page's first command that starts with `npx PROGRAM SUBCOMMAND`. */
function shownArguments(program: string, subcommand: string): string[] {
  const command = markdown.split('\n').find((line) => line.startsWith(`npx ${program} ${subcommand} `));
  return command!.split(' ').slice(2);
}

function runVitest(): SpawnSyncReturns<string> {
  const args = [`${root}node_modules/vitest/vitest.mjs`, ...shownArguments('vitest', 'run'), ...ONE_PROCESS];
  return spawnSync(process.execPath, args, { cwd: place.path('.'), encoding: 'utf8' });
}

describe(PAGE, { timeout: 300_000 }, () => {
  place.write('package.json', '{ "type": "module" }\n');
  // vitest would otherwise transform the linked package, which takes most of its time.
  place.write('vitest.config.js', 'export default { test: { server: { deps: { external: [/[/]dist[/]/] } } } };\n');
  mkdirSync(place.path('node_modules'));
  symlinkSync(root, place.path('node_modules/splitbrain'));
  symlinkSync(`${root}node_modules/vitest`, place.path('node_modules/vitest'));
  writeFilesOf(fences, place);

  it('shows commands', () => expect(fences.flatMap(commandsOf)).not.toEqual([]));

  it('`open` serves the run', async () => {
    const args = [`${root}bin/splitbrain.js`, ...shownArguments('splitbrain', 'open'), '--port', '0'];
    const child = spawn(process.execPath, args, { cwd: place.path('.'), stdio: ['ignore', 'pipe', 'inherit'] });
    onTestFinished(() => void child.kill());
    const printed = String(await Promise.race([once(child.stdout, 'data'), once(child, 'exit')]));
    expect(printed).toContain('http://');
    const response = await fetch(/http:\S+/.exec(printed)![0]);
    expect(await response.text()).toContain('Five replicas elect a leader.');
  });

  for (const fence of fences) {
    if (fence.info === 'diff') it(`line ${fence.line}: edits the protocol`, () => applyDiff(fence));
    const confirmsFix = fence.text.includes('✓ the failure is gone');
    itMatchesShownOutput(fence, place, undefined, confirmsFix ? byTier(['--runs', '100'], []) : []);
    itRunsShownCommands(fence, place);
  }

  // tests/host/api/in-vitest.test.ts also runs an exported test after its fix.
  it('the exported test passes with the fix', NIGHTLY, () => {
    const { status, stdout, stderr } = runVitest();
    expect(status, stdout + stderr).toBe(0);
  });

  it('the exported test fails with the wrong fix', () => {
    writeFilesOf(fences, place);
    applyDiff(fences.find(({ info }) => info === 'diff')!);
    const { status, stderr } = runVitest();
    expect(stderr).toContain('both lead term');
    expect(status).toBe(1);
  });
});
