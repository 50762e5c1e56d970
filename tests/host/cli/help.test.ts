import { describe, expect, it } from 'vitest';
import { makeProgram } from '../../../host/cli/main.js';
import { terminalOf } from '../../../host/cli/terminal.js';
import { WorkerPool } from '../../../host/workers/pool/pool.js';
import { privateWordsIn } from '../../private-words.js';

/** The number of options that a reader can take in at a glance. */
const COMMON_MAX = 8;

const silent = { write: () => {} };
const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
const program = await makeProgram({ terminal, pool: new WorkerPool(), signal: new AbortController().signal }, () => {});

/** Returns the groups of options in a command's help, in the order in which they are printed. */
function groupsOf(name: string): { heading: string; flags: string[] }[] {
  const help = program.commands.find((command) => command.name() === name)!.helpInformation();
  return help
    .split('\n\n')
    .map((section) => ({
      heading: section.split('\n')[0]!,
      flags: [...section.matchAll(/^ {2}(?:-\w, )?(--[\w-]+)/gm)].map(([, flag]) => flag!),
    }))
    .filter(({ flags }) => flags.length > 0);
}

describe.each(program.commands.map((command) => [command.name(), command] as const))('%s --help', (name, command) => {
  it('starts with a few common options, and lists every option once', () => {
    const groups = groupsOf(name);
    expect(groups[0]!.heading).toBe(groups.length === 1 ? 'Options:' : 'Common options:');
    expect(groups[0]!.flags.length).toBeLessThanOrEqual(COMMON_MAX);
    const required = command.options.filter(({ mandatory }) => mandatory).map(({ long }) => long);
    expect(groups[0]!.flags).toEqual(expect.arrayContaining(required));
    const all = ['--help', ...command.options.map(({ long }) => long!)];
    expect(groups.flatMap(({ flags }) => flags).sort()).toEqual(all.sort());
  });

  it('uses no private word', () => expect(privateWordsIn(command.helpInformation())).toEqual([]));
});

it('run --help shows --seed before --trace-level', () => {
  expect(groupsOf('run')).toEqual([
    { heading: 'Common options:', flags: ['--seed', '--seeds', '--set', '--bug', '--html', '--full', '--json'] },
    { heading: 'More options:', flags: expect.arrayContaining(['--trace-level', '--help']) as unknown },
  ]);
});
