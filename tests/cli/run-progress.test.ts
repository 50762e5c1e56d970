import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { RunProgress } from '../../cli/run-progress.js';
import { terminalOf } from '../../node/terminal.js';
import { seconds } from '../../engine/index.js';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance'] }));
afterEach(() => void vi.useRealTimers());

/** What stderr got of a run that is a quarter through its year after so long. */
function told(isTTY: boolean, json: boolean, ms: number): string {
  let text = '';
  const stderr = { isTTY, columns: 200, write: (part: string) => void (text += part) };
  const progress = new RunProgress('year.yaml', terminalOf({ stdout: { write: () => {} }, stderr, env: {} }), json);
  vi.advanceTimersByTime(ms);
  progress.look(0.25, 1_234_567, seconds(91.25 * 86_400));
  progress.look(0.25, 1_234_567, seconds(91.25 * 86_400));
  return text;
}

it('a person sees how far a run is, and when it ends', () => {
  expect(told(true, false, 400)).toBe('');
  expect(told(true, false, 60_000)).toContain('year.yaml   25 %   91.25 d, 131,400 s a second   60 s, 3 min left');
  expect(told(false, false, 60_000)).toBe('');
});

it('a program gets a line every ten seconds', () => {
  expect(told(false, true, 9_000)).toBe('');
  const lines = told(false, true, 15_000).trimEnd().split('\n');
  expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
    {
      progress: {
        done: 0.25,
        steps: 1_234_567,
        virtualTimeUs: seconds(91.25 * 86_400),
        virtualSecondsPerSecond: 525_600,
        secondsLeft: 45,
      },
    },
  ]);
});
