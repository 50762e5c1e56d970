import { expect, it } from 'vitest';
import { makeProgram } from '../../host/cli/main.js';
import { WorkerPool } from '../../host/workers/pool/pool.js';
import { terminalOf } from '../../host/cli/terminal.js';
import { readTree } from './repository.js';

/** Flags of Node.js, npm, TypeScript, Cargo, pg_isready, Redis and ping that the sources mention. */
const FOREIGN =
  /^--(?:max-old-space-size|no-addons|(?:experimental-)?permission|allow-(?:fs-read|worker)|inspect(?:-port)?|input-type|loader|require|save-dev|quiet|sentinel|prefix|target|apple-time)$/;
const SOURCE = /^(?!tests\/|bench\/|bin\/|tools\/)[^.]+\/.+\.tsx?$/;
/** Files that hold the command line of another program, such as `redis-server` or `cargo`. */
const OTHER_PROGRAM =
  /^(programs\/(javascript\/commands\/[\w-]+|wasm\/rust\/(asyncify|cargo-project))|programs\/web\/services\/[\w-]+\/real[-/][\w-]+)\.ts$/;
/** Files that list the flags of V8, `tini`, `initdb`, `pg_dump` and `psql`. */
const FLAG_LISTS = [
  'host/cli/optimizer-tuning.ts',
  'host/cli/init/cluster/docker/wrappers.ts',
  'host/cli/init/compose/postgres-server.ts',
  'host/cli/init/record/dump-postgres.ts',
];
const COMMENT = /^\s*(?:\/\/|\/?\*)/;
/** Excludes decrements such as `a[--count]` and `--this.count`, CSS such as `var(--ink)`, and Mermaid's arrow `--x`. */
const FLAG = /(?<![\w[-]|\w\()--[a-z][a-z\d-]+(?![\w-]|\.\w)/g;

const silent = { write: () => {} };
const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
const program = await makeProgram({ terminal, pool: new WorkerPool(), signal: new AbortController().signal }, () => {});
const flagsByCommand = new Map(
  program.commands.map((command) => [command.name(), ['--help', ...command.options.map(({ long }) => long)]]),
);
const allFlags = ['--version', ...[...flagsByCommand.values()].flat()];

/**
 * Returns the flags in a line's strings that no command has. After `splitbrain VERB`, only that command's flags count.
 */
function unknownFlags(line: string): string[] {
  return [...line.matchAll(FLAG)].flatMap(({ 0: flag, index }) => {
    const before = line.slice(0, index);
    if (!/['"`>]|splitbrain /.test(before) || /(?:if|while) \($/.test(before)) return [];
    const verb = /.*splitbrain ([a-z]+) (?:[^`'<;]|\$\{[^}]*\})*$/.exec(before)?.[1];
    return FOREIGN.test(flag) || (flagsByCommand.get(verb ?? '') ?? allFlags).includes(flag) ? [] : [flag];
  });
}

it('finds a flag that does not exist, or belongs to another command', () => {
  expect(unknownFlags("hint = 'name the variable with --action.'")).toEqual(['--action']);
  expect(unknownFlags('`splitbrain follow ${file} --map m.yaml --seed 2`')).toEqual(['--seed']);
  expect(unknownFlags("items[--count] = 'add --out run.svg'")).toEqual([]);
});

it('every flag that a message names exists', () => {
  const unknown = [...readTree()]
    .filter(([path]) => SOURCE.test(path) && !OTHER_PROGRAM.test(path) && !FLAG_LISTS.includes(path))
    .flatMap(([path, text]) =>
      text.split('\n').flatMap((line, at) => {
        if (!line.includes('--') || COMMENT.test(line)) return [];
        // In the visualizer and HTML reports, a string that starts with two dashes is a CSS variable.
        const message = /^(visualizer|analysis\/report\/(html|model))\//.test(path)
          ? line.replaceAll(/['`]--[\w-]+/g, '')
          : line;
        return unknownFlags(message).map((flag) => `${path}:${at + 1}: ${flag}`);
      }),
    );
  expect(unknown).toEqual([]);
});
