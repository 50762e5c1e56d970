import { describe, expect, it } from 'vitest';
import type { StoryLine } from '../../report/json/reports.js';
import { storyLines } from '../../report/text/story-lines.js';
import { terminalOf } from '../../cli/terminal.js';

const quiet = { columns: 60, write: () => undefined };
const terminal = terminalOf({ stdout: quiet, stderr: quiet, env: {} });
const published = {
  source: 'Ours',
  url: 'https://example.com',
  events: [
    { timeUs: 1_000_000, says: 'A router restarts.' },
    { timeUs: 20_500_000, says: 'Orders fail, and nobody knows why until somebody looks.' },
    { says: 'All is well.' },
  ],
};

function faults(count: number): StoryLine[] {
  return Array.from({ length: count }, (_, i) => ({ timeUs: (i + 1) * 1e6, kind: 'fault', text: `crash n${i + 1}` }));
}

describe('the story of a run', () => {
  it('shows events from a published report before simultaneous run events, or at the end if they have no time', () => {
    expect(storyLines(faults(2), published, terminal)).toEqual([
      '    1.000 s  │ A router restarts.',
      '    1.000 s  crash n1',
      '    2.000 s  crash n2',
      '   20.500 s  │ Orders fail, and nobody knows why until',
      '             │ somebody looks.',
      '      later  │ All is well.',
    ]);
  });

  it('omits the middle of a long story, but keeps all published events', () => {
    const lines = storyLines(faults(30), published, terminal);
    expect(lines.filter((line) => line.includes('│'))).toHaveLength(4);
    expect(lines.filter((line) => line.includes('crash'))).toHaveLength(13);
    expect(lines[5]).toBe('     …       17 more');
  });
});
