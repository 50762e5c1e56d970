import { describe, expect, it } from 'vitest';
import type { Upload } from '../../../protocols/upload/protocol.js';
import { read, write } from '../../../scenarios/caching/workload.js';
import { resentBytesExperiment } from '../../../scenarios/upload/experiments/resent-bytes.js';
import { runScenario, withSettings } from '../../../harness/index.js';
import {
  assertFailsWithoutGuarantee,
  dropsMessages,
  inPart,
  overridesNode,
} from '../../laws/fails-without-guarantee.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { answers, backendCalls, marked, runTransport } from '../transport-runs.js';

function run(options: Partial<Upload['options']>, fields: object) {
  const clients = { count: 0, operations: [], timeout: '2s' };
  return runTransport({ protocol: 'upload', options, uses: { store: 'db' } }, { clients, ...fields });
}

/** With the default options, the chunks leave from 530 ms to 620 ms, and `Complete` arrives at 640 ms. */
const script = [write(500, 'c1', 'phone', 1), read(2_700, 'c2', 'phone')];
const offline = (atMs: number, forMs: number) => [
  { do: 'partition', shape: { groups: [['www'], ['phone']] }, at: `${atMs}ms`, for: `${forMs}ms` },
];
const sized = (bytes: number) => ({ ...write(500, 'c1', 'front', 1), args: { key: 'x', value: 1, bytes } });

describe('an upload', () => {
  it.each([1, 200_000, 450_001])('of %i bytes arrives intact', (bytes) => {
    const outcome = run({}, { script: [sized(bytes)] });
    expect([outcome.verdict, marked(outcome, 'uploaded')]).toEqual(['ok', [{ bytes, resentBytes: 0 }]]);
  });

  it.each([0, 1.5, 1e12])('of %d bytes is rejected', (bytes) => {
    expect(answers(run({}, { script: [sized(bytes)] }))).toEqual(['fail']);
  });

  it('resumes from the stored parts after the server restarts', () => {
    const outcome = run({}, { script, faults: [{ do: 'crash', target: 'www', at: '585ms', for: '100ms' }] });
    expect([answers(outcome), marked(outcome, 'resumed')]).toEqual([['ok', 1], [{ storedParts: 2 }]]);
  });

  it('is not started again by a retry', () => {
    const outcome = run(
      { bytesPerSecond: 2_000_000 },
      { script, clients: { count: 0, operations: [], retry: true, target: { nodes: 'phone' } } },
    );
    expect([answers(outcome), marked(outcome, 'uploaded').length]).toEqual([['ok', 1], 1]);
  });

  it('fails without a write if it is abandoned', () => {
    expect(answers(run({ abandonMs: 300 }, { script, faults: offline(585, 500) }))).toEqual(['fail', null]);
  });
});

describe('the store gets one write', () => {
  it.each([
    ['the device misses the reply', {}, offline(645, 200), 'ok'],
    ['the device asks after the upload has expired', { expireMs: 100 }, offline(645, 500), 'info'],
    ['the server crashes during the write', {}, [{ do: 'crash', target: 'www', at: '645ms', for: '100ms' }], 'info'],
  ])('if %s', (_, options, faults, type) => {
    const outcome = run(options, { script, faults });
    expect([answers(outcome), backendCalls(outcome)]).toEqual([
      [type, 1],
      ['write', 'read'],
    ]);
  });
});

it('upload/restart sends the file three times over, and upload/resume less than twice', () => {
  const traced = (name: string) => runScenario(named(name), { seed: '1', trace: 'states', executionMode: 'recorded' });
  const [failed] = marked(traced('upload/restart'), 'upload-failed') as { bytesSent: number }[];
  const [uploaded] = marked(traced('upload/resume'), 'uploaded') as { resentBytes: number }[];
  expect(failed!.bytesSent).toBeGreaterThanOrEqual(3_000_000);
  expect(uploaded!.resentBytes).toBeLessThan(500_000);
});

it('upload/expired resumes if the server keeps the parts for longer', () => {
  const scenario = withSettings(named('upload/expired'), { 'parts.files.options.expireMs': '5000' });
  expect(runScenario(scenario, { seed: '1' }).result.marks.get('uploaded')).toBe(1);
});

describe('upload/stormy fails', () => {
  const losesAChunk = overridesNode<Upload>((node) => ({
    send: (to, message) =>
      message.type === 'Chunk' && message.range.offset === 0 ? undefined : node.send(to, message),
  }));

  it.each([
    ['a chunk is lost', losesAChunk, 'Intact Files'],
    ['uploads are never completed', dropsMessages('Complete'), 'an upload succeeds'],
  ])('if %s', (_, sabotage, property) => {
    expect(assertFailsWithoutGuarantee('upload/stormy', inPart('files', sabotage))).toBe(property);
  });
});

it('upload/resent-bytes: a restart resends all that had arrived, and a resumed upload only one part', () => {
  const { comparisons, tables } = resentBytesExperiment.run({
    seed: '1',
    settings: { breaks: 6 },
    progress: () => undefined,
  });
  expect(comparisons.map(({ holds }) => holds)).toEqual([true, true, true]);
  expect(tables[0]!.rows.map(([, mean]) => Math.round(Number(mean)))).toEqual([52, 15, 5]);
});
