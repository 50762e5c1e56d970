import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { UsageError } from '../../../base/errors.js';
import { ScriptRun } from '../../../programs/web/services/postgres/init/run-script.js';
import type { Dialect } from '../../../programs/shell/dialect.js';
import { BASH, SH } from '../../../programs/shell/dialects.js';
import type { SourceText } from '../../../programs/shell/source.js';
import { folderWith, printed, runPrograms } from '../programs.js';
import { byTier } from '../../optional.js';
import { FILES, scripts } from './generated-scripts.js';

const RUNS = byTier(150, 1000) * Number(process.env['SOAK'] ?? 1);
const REFUSED_FRACTION_MAX = 0.3;

/** Returns the output of each script, followed by its status. */
function realResults(shell: string, texts: readonly string[], folder: string): string[] {
  const own = folderWith(Object.fromEntries(texts.map((text, index) => [`${index}.sh`, text])));
  const driver = `for ((i = 0; i < ${texts.length}; i++)); do
    ${shell} "$1/$i.sh"; printf ' status %s\\0' $?
    if [[ -e new || -e sub/new ]]; then rm -rf new sub/new; fi
  done >"$1/output" 2>/dev/null </dev/null`;
  execFileSync('bash', ['--norc', '-c', driver, 'driver', own], {
    cwd: folder,
    env: { PATH: '/usr/bin:/bin', LC_ALL: 'C' },
  });
  return readFileSync(join(own, 'output'), 'latin1').split('\0');
}

/** Returns undefined if the script is refused with its line. */
function ourResult(dialect: Dialect, text: string, folder: string): string | undefined {
  const output: SourceText[] = [];
  const script = { file: join(folder, 'script.sh'), line: 1, text };
  try {
    const status = new ScriptRun(script, { base: folder, env: {} }, {}, dialect).run(output);
    return `${output.map((piece) => piece.text).join('')} status ${status}`;
  } catch (error) {
    if (error instanceof UsageError && /script\.sh:\d+: /.test(error.message)) return undefined;
    throw error;
  }
}

async function compare(shell: string, dialect: Dialect, count: number) {
  const folder = folderWith(FILES);
  const all = (await fc.sample(scripts, { seed: 1, numRuns: count })).map((text) => ({
    text,
    ours: ourResult(dialect, text, folder),
  }));
  const accepted = all.filter(({ ours }) => ours !== undefined);
  const real = realResults(
    shell,
    accepted.map(({ text }) => text),
    folder,
  );
  const differences = accepted
    .map((one, index) => ({ ...one, real: real[index] }))
    .filter((one) => one.ours !== one.real);
  return { differences: differences.sort((a, b) => a.text.length - b.text.length), refused: count - accepted.length };
}

// The bash of macOS is version 3.
const has = (shell: string): boolean =>
  spawnSync(shell, ['-c', '[ "${BASH_VERSINFO:-5}" -ge 5 ]'], { stdio: 'ignore' }).status === 0 &&
  process.platform === 'linux';

for (const [shell, dialect] of [
  ['bash', BASH],
  ['dash', SH],
] as const)
  test.skipIf(!has(shell))(
    `a generated script has the output and the status that ${shell} gives, or is refused`,
    async () => {
      const { differences, refused } = await compare(shell, dialect, RUNS);
      if (process.env['SOAK']) console.log(`${shell}: ${refused} of ${RUNS} scripts are refused`);
      expect(differences.slice(0, 5)).toEqual([]);
      expect(refused / RUNS).toBeLessThan(REFUSED_FRACTION_MAX);
    },
    RUNS * 60,
  );

test.for([
  [SH, 'a=1; a=2 :; echo $a'],
  [SH, '[ a == a ]'],
  [SH, "printf '\\x41'"],
  [SH, 'echo $PPID'],
  [BASH, "p='+(a)'; [[ aa == $p ]]"],
  [BASH, 'GLOBIGNORE=a.sql; echo *'],
  [BASH, 'export POSIXLY_CORRECT=1'],
] as const)('a script that depends on a peculiarity of its shell is refused (%#)', ([dialect, text]) => {
  expect(ourResult(dialect, text, folderWith({}))).toBeUndefined();
});

test("a missing variable ends a child's shell, or only its subshell", async () => {
  const run =
    await runPrograms(`require('child_process').exec('(: \${A?}; echo no); echo yes; set -u; echo $A; echo no',
    (error, output) => console.log(error.code > 0, output.trim()))`);
  expect(printed(run)).toEqual(['true yes']);
});

test.skipIf(!has('bash'))('the comparison notices a wrong command', async () => {
  const faulty = { ...BASH, commands: { ...BASH.commands, echo: SH.commands['echo']! } };
  expect((await compare('bash', faulty, 60)).differences).not.toEqual([]);
});
