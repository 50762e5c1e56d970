import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Workplace } from './workplace.js';

let place: Workplace;
beforeAll(() => {
  place = new Workplace();
});
afterAll(() => place.remove());

describe('traces', () => {
  let lines: string[];
  beforeAll(async () => {
    await place.run(['run', 'raft/bug-stale-read', '--trace', 'good.jsonl']);
    lines = readFileSync(place.path('good.jsonl'), 'utf8').split('\n');
  });
  it.each([
    ['truncated', (all: string[]) => all.slice(0, 50), /bad\.jsonl:50:1: the footer is missing/],
    [
      'truncated within a line',
      (all: string[]) => [...all.slice(0, 49), all[49]!.slice(0, 30)],
      /bad\.jsonl:50:1: .* is not valid JSON .*\n {2}the line is incomplete; the file may have been truncated/,
    ],
    [
      'with another version',
      (all: string[]) => [all[0]!.replace('"version":1', '"version":9'), ...all.slice(1)],
      /bad\.jsonl:1:1: the trace has version 9/,
    ],
    [
      'with a line changed',
      (all: string[]) => all.map((line, i) => (i === 50 ? line.replace('"time":', '"time":1') : line)),
      /bad\.jsonl:51:1:/,
    ],
    [
      'with a very long string as the version',
      (all: string[]) => [all[0]!.replace('"version":1', `"version":"${'9'.repeat(100_000)}"`), ...all.slice(1)],
      /^.*bad\.jsonl:1:1: the trace has version "9{60}…", but this release of splitbrain reads version 1\n/,
    ],
    [
      'with a line that is too long',
      () => [`{"format":"splitbrain-trace","version":1,"more":"${'x'.repeat(17_000_000)}`],
      /bad\.jsonl:1:1: the line is too long: expected at most 16777216 characters, got 170000\d\d characters, starting with "\{\\"format.*…"/,
    ],
    ['with a line removed', (all: string[]) => all.filter((_, i) => i !== 50), /bad\.jsonl:51:1:/],
    ['with trailing text', (all: string[]) => [...all, 'more'], /unexpected content after the footer/],
    ['with binary garbage', () => ['\u0000\u0001\u0002'], /bad\.jsonl:1:1:/],
    ['that are empty', () => [], /bad\.jsonl is empty/],
  ])('%s are rejected with a line number', async (_, change, message) => {
    place.write('bad.jsonl', change(lines).join('\n'));
    expect(await place.refusal(['replay', 'bad.jsonl'])).toMatch(message);
  });
  it.each([
    ['Windows line endings', (text: string) => text.replaceAll('\n', '\r\n')],
    ['a byte order mark', (text: string) => `\ufeff${text}`],
  ])('with %s are read', async (_, change) => {
    place.write('changed.jsonl', change(lines.join('\n')));
    const { status, stdout } = await place.run(['replay', 'changed.jsonl']);
    expect([status, stdout]).toEqual([1, expect.stringContaining('identical to the recorded run')]);
  });
  it('that no longer match report the first differing event', async () => {
    // The scenario changes after the trace is recorded.
    const yaml = (latency: string): string =>
      `name: mine\nsummary: Short.\nprotocol: raft\nnodes: 3\nuntil: 1s\nnetwork: { latency: ${latency} }\n`;
    place.write('mine.yaml', yaml('1ms'));
    await place.run(['run', 'mine.yaml', '--trace', 'mine.jsonl']);
    place.write('mine.yaml', yaml('2ms'));
    const { status, stdout } = await place.run(['replay', 'mine.jsonl']);
    expect([status, stdout.replace(/\s+/g, ' ')]).toEqual([
      1,
      expect.stringMatching(/event \d+ differs: the trace has ".*" at .*, but this run has "/),
    ]);
  });
  it('are read from standard input', async () => {
    expect((await place.run(['replay', '-'], { input: lines.join('\n') })).status).toBe(1);
  });
});

describe('histories', () => {
  const event = (index: number, type: string, process: number, more = ''): string =>
    `{"index":${index},"time":${index},"type":"${type}","process":${process},"f":"read","value":null${more}}`;
  it.each([
    ['a response without an invocation', event(0, 'ok', 0)],
    ['two open operations of one process', `${event(0, 'invoke', 0)}\n${event(1, 'invoke', 0)}`],
    ['a duplicate index', `${event(0, 'invoke', 0)}\n${event(0, 'ok', 0)}`],
    ['rubbish', '\u0000\u0001\u0002'],
  ])('with %s are rejected with a position', async (_, text) => {
    place.write('bad.jsonl', text);
    expect(await place.refusal(['check', 'bad.jsonl', '--model', 'register'])).toMatch(/bad\.jsonl:\d+(:\d+)?: /);
  });
  it('are read from standard input', async () => {
    const input = event(0, 'ok', 0);
    expect(await place.refusal(['check', '-', '--model', 'register'], { input })).toMatch(/standard input:1(:\d+)?: /);
  });
});
