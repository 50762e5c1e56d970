import { expect, it } from 'vitest';
import type { Fault } from '../../../engine/index.js';
import { diskInWords, faultInWords } from '../../../analysis/diagnosis/explain/plan-in-words.js';

const mostlyQuick = {
  mixture: [
    { weight: 19, of: { uniform: [1_000, 10_000] } },
    { weight: 1, of: { constant: 200_000 } },
  ],
} as const;

it.each<[Fault, string]>([
  [
    { do: 'crash', target: { random: 1 }, at: 300_000, for: 4_000, times: 60, every: 110_000 },
    'crash any node, at 300 ms for 4 ms, up to 60 times, every 110 ms',
  ],
  [
    { do: 'crash', target: 'subject', when: { mark: 'voted', nth: 2 }, after: 160_000 },
    'crash the triggering node, 160 ms after the 2nd voted',
  ],
  [
    { do: 'link', from: 'n1', rule: { latency: mostlyQuick }, at: 0 },
    'messages from n1: latency 1 ms to 200 ms, at 0 s',
  ],
  [
    { do: 'slow', target: 'n2', processing: { exponential: { mean: 4_000 } }, at: 0 },
    'slow n2 (processing 4 ms on average), at 0 s',
  ],
  [{ do: 'link', from: 'n1', rule: { hold: false }, at: 0 }, 'messages from n1: not held, at 0 s'],
  [{ do: 'partition', shape: { isolate: 'leader' }, at: 0 }, 'partition that isolates leader, at 0 s'],
  [
    { do: 'partition', shape: { ring: 'majorities' }, at: 0 },
    'partition into a ring in which each node reaches a different majority, at 0 s',
  ],
])('describes %j with units', (fault, says) => expect(faultInWords(fault)).toBe(says));

it('describes disk settings', () => {
  expect(diskInWords({ syncLatency: { uniform: [0, 10_000] }, torn: 0.7 })).toBe(
    'disks: a sync takes 0 µs to 10 ms, 70 % of crashes that lose a write leave it torn',
  );
});
