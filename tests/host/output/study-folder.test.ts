import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { gunzipSync, gzipSync } from 'node:zlib';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { StudyPlace } from '../cli/study-place.js';

const PLAIN = 'scenarios: [a.yaml]\nseeds: 2';
const ROWS = [
  { node: 'a', start: 1, end: 2, customer: 'public', ticket: 'SECRET' },
  { node: 'SECRET', start: 2, end: 3, customer: 'private', ticket: 'SECRET' },
  { node: 'b', start: 4, end: 5, customer: 'public', ticket: 'SECRET, "quoted"' },
  { node: 'c', start: 6, end: 7, customer: 'public', ticket: 'SECRET' },
];
const CSV = `node,ticket,start,end,customer\n${ROWS.map(({ node, start, end, customer }) => `${node},SECRET,${start},${end},${customer}\n`).join('')}`;

let place: StudyPlace;
beforeEach(() => {
  place = new StudyPlace();
  place.write('a.yaml', '{ name: a, summary: x, protocol: abd, nodes: 3, until: 10ms }');
});
afterEach(() => place.remove());

function traceStudy(file: string, keys = 'where: [customer=public]'): string {
  return `trace: { file: ${file}, unit: s, nodes: 3, ${keys} }\nprotocols: [abd]\nclients: { think: 500ms }\nseeds: 2`;
}

/** Repeats the study from the copies, and compares its tables. */
async function expectRepeatable(): Promise<void> {
  const { status, stderr } = await place.run(['study', 'x/study-inputs/x.yaml', '--out', 'x/repeated']);
  expect(status, stderr).toBe(0);
  for (const table of ['table.csv', 'runs.csv']) expect(place.output(`repeated/${table}`)).toBe(place.output(table));
}

describe("a study's folder", () => {
  it("is refused if it has the user's files", async () => {
    place.write('x/index.html', 'mine');
    place.write('x.yaml', `name: x\n${PLAIN}`);
    expect(await place.refusal(['study', 'x.yaml'])).toContain('x is not a folder of this study: it has index.html');
    expect(readdirSync(place.path('x'))).toEqual(['index.html']);
  });

  it('is refused if it has the results of another study', async () => {
    await place.study(PLAIN);
    place.write('y.yaml', `name: y\n${PLAIN}`);
    const message = await place.refusal(['study', 'y.yaml', '--out', 'x']);
    expect(message).toContain('x has the results of another study, "x" in x.yaml');
  });

  it('is accepted with a hidden file, and without the identity that earlier releases did not store', async () => {
    place.write('x/.gitignore', '*');
    await place.study(PLAIN);
    place.write('x/runs.jsonl', place.output('runs.jsonl').replace(/,"study":\{.*?\}/, ''));
    expect((await place.study(PLAIN)).resumed).toBe(2);
  });
});

describe('the copy of a log', () => {
  it.each([
    { file: 'log.csv', text: CSV, keys: undefined },
    { file: 'log.csv.gz', text: gzipSync(CSV), keys: undefined },
    { file: 'semicolons.csv', text: CSV.replaceAll(',', ';').replace(';1;', ';1,5;'), keys: undefined },
    { file: 'numbered.csv', text: CSV, keys: 'where: [5=public], columns: [node=1, start=3, end=4]' },
    { file: 'log.json', text: JSON.stringify({ owner: 'SECRET', outages: ROWS }), keys: undefined },
    { file: 'log.jsonl', text: ROWS.map((row) => JSON.stringify(row)).join('\n'), keys: undefined },
  ])('$file has only the used rows and columns, and repeats the study', async ({ file, text, keys }) => {
    place.write(file, text);
    await place.study(traceStudy(file, keys));
    const copy = readFileSync(place.path(`x/study-inputs/${file}`));
    expect((file.endsWith('.gz') ? gunzipSync(copy) : copy).toString()).not.toMatch(/SECRET|private/);
    await expectRepeatable();
  });

  it('has the rows of every configuration of a sweep', async () => {
    place.write('log.csv', `${CSV}d,x,1,2,other\ne,x,3,4,other\nf,x,5,6,other\n`);
    await place.study(`${traceStudy('log.csv')}\nset: { trace.where: [customer=public, customer=other] }`);
    expect(place.output('study-inputs/log.csv').match(/^\w+(?=,)/gm)).toEqual(['node', 'a', 'b', 'c', 'd', 'e', 'f']);
    await expectRepeatable();
  });

  it('is whole if the study includes it', async () => {
    place.write('log.csv', CSV);
    await place.study(`${traceStudy('log.csv')}\ninclude: [log.csv]`);
    expect(place.output('study-inputs/log.csv')).toBe(CSV);
  });

  it('is left out if an excerpt would be read differently', async () => {
    // Only the excluded row shows that the commas separate thousands.
    place.write('log.tsv', 'node\tstart\tend\tcustomer\nz\t1,000,000\t1,000,001\tprivate\na\t1,000\t1,002\tpublic\n');
    const { omittedInputs } = await place.study(traceStudy('log.tsv', 'where: [customer=public], fleetSize: 3'));
    expect(omittedInputs).toEqual([{ path: 'log.tsv', reason: 'unlisted' }]);
    expect(existsSync(place.path('x/study-inputs/log.tsv'))).toBe(false);
  });
});

it('the copy of a recorded load has only the named column, and repeats the study', async () => {
  place.write('rates.csv', 'time,revenue,rate\n2024-01-01 10:00,777,5\n2024-01-01 11:00,777,50\n');
  const load = 'load: { series: { file: rates.csv, column: rate, for: 1s } }';
  const clients = `clients: { count: 2, operations: [{ request: read }], rate: 10, ${load} }`;
  place.write('a.yaml', `{ name: a, summary: x, protocol: abd, nodes: 3, until: 1s, ${clients} }`);
  await place.study(PLAIN);
  expect(place.output('study-inputs/rates.csv')).not.toMatch(/revenue|777/);
  await expectRepeatable();
});
