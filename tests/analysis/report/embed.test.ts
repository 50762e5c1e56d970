import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { fromJson } from '../../../engine/content/plain.js';
import type { RunRecord } from '../../../engine/index.js';
import { embedRun, runToJson, withPlayground, type PageRecord } from '../../../analysis/report/embed/embed-run.js';
import { readRun } from '../../../visualizer/source/read-run.js';
import { unpackEvents } from '../../../visualizer/source/unpack.js';
import { named } from '../../scenarios/catalogue-runs.js';
import { packedPage, recordedRun, recordedSimulation } from '../../visualizer/recorded-run.js';

const record = recordedRun();
const PAGE = '<html><script type="application/json" id="run"></script><script type="module">go()</script></html>';

it('replaces a run that is already embedded', () => {
  const other = recordedRun({ seed: '5' });
  const second = embedRun(embedRun(PAGE, record), other);
  expect(second).toBe(embedRun(PAGE, other));
  expect(second.endsWith('<script type="module">go()</script></html>')).toBe(true);
});

it('leaves the playground out of a saved run, and can restore it', () => {
  const editor = '<script type="text/plain" data-playground data-licences>By <a@b.c></script>';
  const page = PAGE.replace('</html>', `${editor}</body></html>`);
  const saved = embedRun(page, record);
  expect(saved).not.toContain('data-playground');
  expect(withPlayground(saved, page)).toBe(saved.replace('</body>', `${editor}</body>`));
});

it('rejects a page without a run element', () => {
  expect(() => embedRun('<html></html>', record)).toThrow(/no <script type="application\/json" id="run">/);
});

it('keeps arbitrary strings inside the script element', async () => {
  const nasty = fc.oneof(
    fc.string(),
    fc.constantFrom(
      '</script>',
      '</SCRIPT >',
      '<!--',
      '-->',
      '<script>',
      ']]>',
      '$&',
      "$'",
      '$`',
      '\u2028',
      '\u2029',
      '\0',
      '\\u003c',
    ),
  );
  await fc.assert(
    fc.property(fc.array(nasty, { maxLength: 8 }), (parts) => {
      const scenario = parts.join('');
      const page = embedRun(PAGE, { header: { scenario }, events: [] } as unknown as RunRecord);
      const [before = '', after = ''] = PAGE.split('></script><script type="module">');
      const inside = page.slice(
        before.length + 1,
        page.length - after.length - '</script><script type="module">'.length,
      );
      expect(inside).not.toMatch(/[<>&\u2028\u2029]/);
      expect(JSON.parse(inside)).toEqual({ header: { scenario }, events: [] });
    }),
    { seed: 1 },
  );
});

it('preserves maps, sets and bigints', () => {
  const body = {
    votes: new Set(['n1', 2]),
    next: new Map<string | number, unknown>([['n1', new Map([[1, { a: [null] }]])]]),
  };
  const odd = {
    ...record,
    events: [{ body }],
    history: [{ value: 12345678901234567890n }],
  } as unknown as RunRecord;
  const back = JSON.parse(runToJson(odd)) as { events: [{ body: unknown }]; history: [{ value: unknown }] };
  expect(fromJson(back.events[0].body)).toEqual(body);
  expect(fromJson(back.history[0].value)).toBe(12345678901234567890n);
});

it('round-trips packed events, including maps and sets', async () => {
  const { record } = recordedSimulation(named('message-queue/stormy'), { seed: '4' }, { until: '4s' });
  expect(record.events.length).toBeGreaterThan(2_048);
  const page = packedPage(PAGE, record);
  const json = page.slice(page.indexOf('>{') + 1, page.indexOf('</script>'));
  expect(json.length).toBeLessThan(runToJson(record).length / 5);
  const data = JSON.parse(json) as { events: readonly unknown[] };
  const read = (run: object): PageRecord => {
    const reading = readRun(run);
    if (!reading.ok) throw new Error(reading.problem.title);
    return reading.record;
  };
  const packed = read({ ...data, events: await unpackEvents(data.events) });
  const plain = read(JSON.parse(runToJson(record)) as object);
  expect(packed.history).toEqual(plain.history);
  const parts = [
    'id',
    'time',
    'kind',
    'node',
    'cause',
    'peer',
    'msg',
    'name',
    'body',
    'why',
    'place',
    'changes',
    'role',
  ];
  const shown = ({ events }: PageRecord): unknown[][] =>
    events.map((event) => parts.map((part) => event[part as keyof typeof event]));
  expect(shown(packed)).toEqual(shown(plain));
  // Saving the run again from the visualizer neither loses nor adds data.
  const saved = runToJson(packed);
  expect(shown(read(JSON.parse(saved) as object))).toEqual(shown(plain));
  expect(saved.length).toBeLessThan(1.1 * runToJson(record).length);
});
