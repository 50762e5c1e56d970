import { appendFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { makeProgram } from '../../../host/cli/main.js';
import { terminalOf } from '../../../host/cli/terminal.js';
import { WorkerPool } from '../../../host/workers/pool/pool.js';
import type { Done, Workplace } from '../cli/workplace.js';
import { sampled } from '../../optional.js';
import {
  commandPlace,
  ENVIRONMENT,
  filesIn,
  INPUT_FLAGS,
  INPUTS,
  REPEATS_A_RUN,
  ROWS,
  SERVERS,
  unpacked,
} from './command-rows.js';
import type { CommandRow } from './command-rows.js';

const KEPT = 'which is kept in';
const USAGE_ERROR = 2;
/** These files change with every command, or are only ever extended. */
const BOOKKEEPING = /^\.splitbrain\/(outputs\/|latest$)|\/runs\.jsonl$/;

let place: Workplace;
beforeAll(async () => {
  for (const [name, value] of Object.entries(ENVIRONMENT)) vi.stubEnv(name, value);
  place = await commandPlace();
});
afterAll(() => {
  vi.unstubAllEnvs();
  return place.remove();
});

const run = ({ line }: CommandRow): Promise<Done> => place.run(line.split(' '));
const results = (): Map<string, Buffer> => new Map([...filesIn(place)].filter(([name]) => !BOOKKEEPING.test(name)));
const isOutputOf = ({ output }: CommandRow, name: string): boolean => `${name}/`.startsWith(`${output}/`);
const WRITING_ROWS = ROWS.filter(({ output }) => output !== undefined);

it('every command, and every flag that takes a path, has a row', async () => {
  const silent = { write: () => {} };
  const terminal = terminalOf({ stdout: silent, stderr: silent, env: {} });
  const context = { terminal, pool: new WorkerPool(), signal: new AbortController().signal };
  const { commands } = await makeProgram(context, () => {});
  const pathFlags = commands.flatMap((command) =>
    command.options
      .filter(({ flags }) => /[<[](file|dir|folder|path)/.test(flags))
      .map(({ long }) => `${command.name()} ${long}`),
  );
  const covered = ROWS.map(({ of }) => of);
  expect(new Set([...covered.filter((of) => of.includes(' ')), ...INPUT_FLAGS])).toEqual(new Set(pathFlags));
  const coveredCommands = [...covered.map((of) => of.split(' ')[0]), ...SERVERS];
  expect(new Set(coveredCommands)).toEqual(new Set(commands.map((command) => command.name())));
});

describe('in one folder', () => {
  it.each(ROWS)('`$line` writes its output, and changes no result of another command', async (row) => {
    const before = results();
    const { status, stderr } = await run(row);
    expect([0, 1, 3], stderr).toContain(status);
    expect(stderr).not.toContain(KEPT);
    const after = results();
    if (row.output === undefined) expect([...after.keys()]).toEqual([...before.keys()]);
    else expect([...after.keys()].filter((name) => isOutputOf(row, name))).not.toEqual([]);
    // Several rows repeat one run, campaign or grading, whose default output is in `.splitbrain`.
    const others = [...before].filter(([name]) => !name.startsWith('.splitbrain/') || after.get(name) === undefined);
    expect(others.filter(([name, content]) => after.get(name)?.equals(content) !== true).map(([name]) => name)).toEqual(
      [],
    );
  });
});

describe('a secret', () => {
  it('is in the name of no file', () => {
    expect([...filesIn(place).keys()].filter((name) => name.includes('CANARY'))).toEqual([]);
  });

  it('is in no output, unless that needs a setting to repeat its run', () => {
    const written = [...filesIn(place)].filter(([name]) => !INPUTS.includes(name));
    const leaks = written.flatMap(([name, content]) => {
      const text = unpacked(name, content);
      const allowed = REPEATS_A_RUN.test(text.slice(0, 2_000)) && !name.endsWith('.html') ? ['url', 'setting'] : [];
      const kinds = new Set(Array.from(text.matchAll(/CANARY-?(\w*)/g), ([, kind]) => kind));
      return [...kinds].filter((kind) => !allowed.includes(kind)).map((kind) => `${name}: ${kind}`);
    });
    expect(leaks).toEqual([]);
  });
});

describe('repeating', () => {
  it.each(
    sampled(
      WRITING_ROWS.filter(({ runsOnce }) => runsOnce === undefined),
      { every: 5, from: 1 },
    ),
  )('`$line` adds no file', async (row) => {
    const before = [...results().keys()];
    const { status, stderr } = await run(row);
    expect([0, 1, 3], stderr).toContain(status);
    expect([...results().keys()]).toEqual(before);
  });
});

describe('an edit', () => {
  it.each(sampled(WRITING_ROWS, { every: 5, from: 2 }))('survives `$line`', async (row) => {
    const names = [...results().keys()].filter((name) => isOutputOf(row, name));
    for (const name of names)
      appendFileSync(place.path(name), `\n${/\.[cm]?[jt]s$/.test(name) ? '//' : '#'} my ${name}\n`);
    const edited = results();
    const { status, stderr } = await run(row);
    expect(status === USAGE_ERROR, stderr).toBe(row.refusesEdit === true || row.runsOnce !== undefined);
    const after = [...results()];
    for (const name of names) {
      const [holder] = after.find(([, content]) => content.equals(edited.get(name)!)) ?? [];
      expect(holder, name).toBeDefined();
      if (holder !== name) expect(stderr).toContain(`${KEPT} ${holder}`);
    }
  });
});
