import { expect, it } from 'vitest';
import { splitWords } from '../../host/cli/init/compose/split-words.js';
import type { Workplace } from '../host/cli/workplace.js';
import { NIGHTLY } from '../optional.js';
import type { Fence } from '../tidy/repository.js';

const PROMPT = '$ npx splitbrain ';
/** These commands take half a minute each, and have shorter tests of their own. */
const SLOW_COMMAND = / (cap --brief|mutate )/;

export interface Outcome {
  /** The command's stdout, or its stderr if stdout is empty. */
  readonly output: string;
  readonly status: number | null;
}

/** Runs the command as `npx splitbrain` would in this folder. */
export async function splitbrain(command: string, place: Workplace): Promise<Outcome> {
  const argv = splitWords(command) ?? command.split(' ');
  // A search within given bounds ends by itself. On a busy machine, the default time limit could end it first.
  if (argv[0] === 'explore' && argv.includes('--bound')) argv.push('--time', '1h');
  const { status, stdout, stderr } = await place.run(argv);
  return { output: stdout === '' ? stderr : stdout, status };
}

/** Returns the file name in the first line of a block, as in `// echo.ts` or `# mine.yaml`. */
export function fileNameOf({ text }: Fence): string | undefined {
  return /^(?:\/\/|#) (\S+\.(?:ts|m?js|yaml))\n/.exec(text)?.[1];
}

/** Writes each block whose first line is a file name. */
export function writeFilesOf(fences: readonly Fence[], place: Workplace): void {
  for (const fence of fences) {
    const name = fileNameOf(fence);
    if (name !== undefined) place.write(name, fence.text);
  }
}

/** Returns the splitbrain commands in `sh` blocks, except `open`, which runs until it is stopped. */
export function linesOf(fences: readonly Fence[]): string[] {
  return fences
    .filter(({ info }) => info === 'sh')
    .flatMap(({ text }) => text.split('\n'))
    .map((line) => line.replace(/\s+#.*$/, '').replace('npm ci && ', ''))
    .filter((line) => line.startsWith('npx splitbrain ') && !/ open /.test(line));
}

/** Defines a test for each splitbrain command of an `sh` block, which must exit with 0. */
export function itRunsShownCommands(fence: Fence, place: Workplace): void {
  for (const line of linesOf([fence])) {
    it(line, async () => {
      const { output, status } = await splitbrain(line.slice('npx splitbrain '.length), place);
      expect(status, output).toBe(0);
    });
  }
}

/** Returns the first line of a `console` block, which holds one command followed by its output. */
export function commandsOf(fence: Fence): string[] {
  return fence.info === 'console' ? [fence.text.split('\n')[0]!] : [];
}

/**
 * Defines a test that runs the block's command. It must exit with 1 if a shown line starts with ✗, with 3 for ?, and otherwise with 0.
 *
 * @param outputs receives the output by its command line, for further checks
 * @param flags are added to the command, and must not change the shown lines
 */
export function itMatchesShownOutput(
  fence: Fence,
  place: Workplace,
  outputs?: Map<string, string>,
  flags: readonly string[] = [],
): void {
  for (const prompt of commandsOf(fence)) {
    it(`line ${fence.line}: ${prompt}`, { timeout: 300_000, ...(SLOW_COMMAND.test(prompt) && NIGHTLY) }, async () => {
      expect(prompt.startsWith(PROMPT)).toBe(true);
      const shown = fence.text.split('\n').slice(1);
      const { output, status } = await splitbrain([prompt.slice(PROMPT.length), ...flags].join(' '), place);
      outputs?.set(prompt.slice('$ '.length), output);
      expect(missing(shown, output), output).toEqual([]);
      const hasSign = (sign: string): boolean => shown.some((line) => line.trimStart().startsWith(sign));
      expect(status).toBe(hasSign('✗') ? 1 : hasSign('? ') ? 3 : 0);
    });
  }
}

/**
 * Returns the first shown line that does not match the output. A line `…` skips any number of lines, and a trailing `
 * …` matches the rest of a line.
 */
export function missing(shown: readonly string[], output: string): string[] {
  const lines = output.trimEnd().split('\n');
  let at = 0;
  let skipping = false;
  for (const line of shown) {
    if (line === '…') {
      skipping = true;
      continue;
    }
    const fits = line.endsWith(' …')
      ? (one: string | undefined): boolean => one?.startsWith(line.slice(0, -1)) === true
      : (one: string | undefined): boolean => one?.trimEnd() === line;
    while (skipping && at < lines.length && !fits(lines[at])) at++;
    if (!fits(lines[at])) return [line];
    skipping = false;
    at++;
  }
  return skipping || at === lines.length ? [] : [`expected the end of the output, got: ${lines[at]}`];
}
