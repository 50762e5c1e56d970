import { readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { runScript } from '../../../harness/index.js';

const textOf = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');
const scripts = readdirSync(new URL('.', import.meta.url), { recursive: true, encoding: 'utf8' })
  .filter((file) => file.endsWith('.txt'))
  .map((file) => file.replaceAll('\\', '/'))
  .sort();

describe('every script produces its recorded output (update with: npx splitbrain script -u tests/scenarios/scripts/*/*.txt)', () => {
  it.each(scripts)('%s', (file) => {
    const text = textOf(file);
    const { text: answered, undecided } = runScript(text, { file });
    expect(answered).toBe(text);
    expect(undecided).toBeNull();
  });
});

it('starts with a description and a source', () => {
  const bare = scripts.filter((file) => !/^# \S[^]*\n# Source: .+\.\n/.test(textOf(file)));
  expect(scripts).not.toHaveLength(0);
  expect(bare).toEqual([]);
});

it.each([
  [
    'clears-vote-on-step-down',
    'ccf/former-candidate-double-vote.txt',
    'One Vote Per Term: n1 voted for n1 and then for n3',
  ],
  [
    'skips-log-check',
    'ccf/soft-rollback.txt',
    'Leader Completeness: n2 is the leader of term 3 but is missing entry 2',
  ],
  [
    'commits-old-term-entries',
    'ccf/fancy-election-2.txt',
    'Leader Completeness: n4 is the leader of term 4 but is missing entry 2',
  ],
  ['commits-past-new-entries', 'ccf/suffix-collision-1.txt', 'State Machine Safety: at index 3'],
])('the planted bug %s is detected by %s', (bug, file, broken) => {
  const text = textOf(file).replace('protocol: raft', `protocol: raft\nbug: ${bug}`);
  const { text: answered, difference } = runScript(text, { file });
  expect(difference).not.toBeNull();
  expect(answered).toContain(`BROKEN ${broken}`);
});
