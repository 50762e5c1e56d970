import { existsSync, readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { fencesOf } from '../tidy/repository.js';
import { problemWith } from './commands.js';

const root = new URL('../../', import.meta.url);
const page = 'docs/reference/debugging.md';
const fences = fencesOf(page, readFileSync(new URL(page, root), 'utf8'));

it('the launch configurations start the command with valid arguments', async () => {
  const { configurations } = JSON.parse(fences.find(({ info }) => info === 'json')!.text) as {
    readonly configurations: readonly { readonly program: string; readonly args: readonly string[] }[];
  };
  for (const { program, args } of configurations) {
    expect(existsSync(new URL(program.split('node_modules/splitbrain/')[1]!, root))).toBe(true);
    expect(await problemWith({ place: page, words: [...args], named: false })).toBeNull();
  }
});
