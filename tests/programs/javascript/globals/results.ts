import { spawnSync } from 'node:child_process';
import { expect } from 'vitest';
import type { RunOptions } from '../../../../harness/index.js';
import { folderWith, printed, runPrograms, type Setup } from '../../programs.js';

/** Returns the lines that a program prints, and checks that it does not fail. */
export async function output(text: string, setup?: Setup, options?: Partial<RunOptions>): Promise<string[]> {
  const run = await runPrograms(text, setup, options);
  expect(run.violations.map(({ message }) => message)).toEqual([]);
  return printed(run);
}

/** Runs the body of an async function as a program, and returns its result after a round trip through JSON. */
export async function evaluate(body: string, setup?: Setup, options?: Partial<RunOptions>): Promise<unknown> {
  const text = `(async () => { ${body} })().then((result) => console.log(JSON.stringify(result)));`;
  return JSON.parse((await output(text, setup, options)).at(-1) ?? '"no result"');
}

/** Runs the same body on the real Node. */
export async function evaluateReally(body: string): Promise<unknown> {
  const run = new Function('require', `return (async () => { ${body} })();`) as (load: unknown) => Promise<unknown>;
  return JSON.parse(JSON.stringify(await run(process.getBuiltinModule)));
}

/** Runs the body of an async function in a Node to which no test runner has added anything. */
export function inFreshNode(body: string): unknown {
  const main = `(async () => { ${body} })().then((result) => process.stdout.write(JSON.stringify(result)));`;
  const cwd = folderWith({ 'main.cjs': main });
  const { stdout, stderr } = spawnSync(process.execPath, ['main.cjs'], { cwd, encoding: 'utf8' });
  expect(stdout, stderr).not.toBe('');
  return JSON.parse(stdout);
}
