// A cheap command line for each command and each of its output flags, and the files that those lines read. Every kind of
// input has a secret with the mark CANARY, followed by the input's kind.

import { readdirSync, readFileSync, statSync } from 'node:fs';
import { gunzipSync, inflateRawSync } from 'node:zlib';
import { Workplace } from '../cli/workplace.js';

export interface CommandRow {
  /** The command, and the flag that names its output. Without a flag, the row is about the command's default output. */
  readonly of: string;
  readonly line: string;
  /** The file or folder that the line writes. Absent if it writes nothing. */
  readonly output?: string;
  /** True if the command refuses to run when its output has been edited. Otherwise it runs, and keeps the edit. */
  readonly refusesEdit?: true;
  /** The reason why a second run is refused, although nothing was edited. */
  readonly runsOnce?: string;
}

export const SETTINGS = '--set env.DATABASE_URL=postgres://ann:CANARY-url@db/shop --set env.API_KEY=CANARY-setting';
export const ENVIRONMENT = { UNRELATED_TOKEN: 'CANARY-environment', SPLITBRAIN_REDIS_PASSWORD: 'CANARY-pool' };

/** A scenario of handlers has no environment, but any setting may hold a URL. */
const URL_SETTING = '--set summary=postgres://ann:CANARY-url@db/shop';

const RUN = `run store.yaml ${SETTINGS}`;
const PAIRS = `shop.yaml -n 1 --no-shrink ${SETTINGS}`;
const MAELSTROM = 'maelstrom test -w echo --bin echo.cjs --node-count 1 --time-limit 1';
/** An empty submission is graded without a process of its own. */
const GRADE_EMPTY = 'grade empty.ts --exercise greet.ts';
const CHECK = 'check history.jsonl --model kv';

function flag(of: string, start: string, output: string, more: Partial<CommandRow> = {}): CommandRow {
  return { of, line: `${start} ${of.split(' ')[1]} ${output}`, output, ...more };
}

/** Later rows read `repro.json` and `shard.campaign`, which `commandPlace` makes. */
export const ROWS: readonly CommandRow[] = [
  { of: 'init', line: 'init app --har app/session.har', output: 'app/splitbrain' },
  { of: 'new', line: 'new mine', output: 'mine', runsOnce: "the files are the user's from the start" },
  { of: 'list', line: 'list abd' },
  { of: 'run', line: RUN, output: '.splitbrain/last-run.json' },
  flag('run --trace', RUN, 'run.jsonl'),
  flag('run --html', RUN, 'run.html'),
  flag('run --history', RUN, 'run.edn'),
  flag('run --evidence', RUN, 'evidence.html'),
  flag('fuzz --out', `fuzz crash.yaml -n 1 ${SETTINGS}`, 'fuzzed'),
  flag('fuzz --junit', `fuzz crash.yaml -n 1 --no-shrink ${SETTINGS}`, 'junit.xml'),
  flag('fuzz --html', `fuzz ${PAIRS}`, 'pairs.html'),
  flag('explore --out', 'explore cell.yaml --bound requests=1 --states 5', 'explored'),
  flag('script --trace', 'script steps.txt', 'script.jsonl'),
  flag('script --html', 'script steps.txt', 'script.html'),
  flag('maelstrom --trace', MAELSTROM, 'maelstrom.jsonl'),
  flag('maelstrom --history', MAELSTROM, 'maelstrom.edn'),
  flag('maelstrom --html', MAELSTROM, 'maelstrom.html'),
  flag('explain --html', 'explain repro.json', 'explain.html'),
  flag('replay --trace', 'replay repro.json -n 1', 'replay.jsonl.gz'),
  flag('replay --history', 'replay repro.json -n 1', 'replay.edn'),
  flag('replay --html', 'replay repro.json -n 1', 'replay.html'),
  flag('shrink --out', 'shrink repro.json --runs 2', 'shrunk.yaml', { refusesEdit: true }),
  flag('shrink --test', 'shrink repro.json --runs 2', 'shrunk.test.ts', { refusesEdit: true }),
  flag('export --out', 'export repro.json --to svg', 'export.svg'),
  flag('export --out', 'export run.jsonl --to perfetto', 'export.json'),
  flag('export --out', 'export repro.json --to html', 'export.html'),
  flag('export --out', 'export repro.json --to test', 'export.test.js', { refusesEdit: true }),
  flag('check --html', CHECK, 'check.html'),
  flag('check --history', CHECK, 'check.edn'),
  flag('check --svg', CHECK, 'check.svg'),
  { of: 'follow', line: 'follow actions.txt --map actions.yaml' },
  { of: 'verify', line: `verify crash.yaml -n 1 ${SETTINGS}` },
  { of: 'mutate', line: 'mutate cell.yaml -n 1 --kinds negate' },
  { of: 'zoo', line: 'zoo answers-nobody --budget 1 --campaigns 1 --no-shrink' },
  flag('cap --html', `cap cell.yaml -n 1 ${URL_SETTING}`, 'cap.html'),
  flag('capacity --plot', `capacity load.yaml -n 1 --max-rate 10 ${URL_SETTING}`, 'capacity.svg'),
  { of: 'study', line: 'study fleet.yaml', output: 'fleet' },
  flag('study --out', 'study sweep.yaml', 'swept'),
  flag('import --out', 'import log.csv --where customer=public --unit s --nodes 3', 'log.yaml', { refusesEdit: true }),
  flag('import --figure', 'import links.csv --unit s', 'links.svg'),
  flag('merge --out', 'merge shard.campaign', 'merged'),
  flag('merge --html', 'merge shard.campaign', 'merged.html'),
  flag('grade --out', 'grade anna.ts --exercise greet.ts --seeds 1', 'graded'),
  flag('grade --csv', GRADE_EMPTY, 'grades.csv'),
  flag('grade --gradescope', GRADE_EMPTY, 'gradescope.json'),
];

/** The flags that name a file or a path, but no output. */
export const INPUT_FLAGS = ['init --openapi', 'init --har', 'maelstrom --bin', 'mutate --only', 'import --records'];
/** These commands run until they are stopped, and have no output. */
export const SERVERS = ['open', 'worker'];

const GREETING = `import { defineProtocol } from 'splitbrain';
export const protocol = defineProtocol({ name: 'greeting', onStart() {} });`;
const READS = 'count: 2, operations: [{ request: read }]';
const LOGIN = {
  request: {
    method: 'POST',
    url: 'http://localhost:3000/login',
    headers: [{ name: 'Authorization', value: 'Bearer CANARY-header' }],
    postData: { mimeType: 'application/json', text: '{"email":"a@b.test","password":"CANARY-login"}' },
  },
  response: { status: 200, headers: [], content: { mimeType: 'application/json', text: '{}' } },
};

const FILES: Readonly<Record<string, string>> = {
  'crash.cjs': `console.log(process.env.DATABASE_URL, process.env.API_KEY); throw new Error(process.env.API_KEY);`,
  'crash.yaml': '{ name: crash, summary: x, programs: ./crash.cjs, nodes: 1, until: 10ms }',
  'shop.cjs': `let n = 0;
    require('http').createServer((_, response) => {
      const before = n;
      setTimeout(() => response.end(String((n = before + 1))), 5);
    }).listen(80);`,
  'client.cjs': `exports.pay = () => fetch('http://web/').then((response) => response.text());`,
  'store.cjs': `require('http').createServer((_, response) => response.end(process.env.API_KEY)).listen(80);`,
  'reader.cjs': `exports.read = () => fetch('http://web/').then((response) => response.text());`,
  'store.yaml': `{ name: store, summary: x, nodes: [web], until: 100ms, programs: ./store.cjs, client: ./reader.cjs,
    clients: { ${READS} }, check: { consistency: linearizable, model: register } }`,
  'shop.yaml': `{ name: shop, summary: x, nodes: [web], until: 100ms, programs: ./shop.cjs, client: ./client.cjs,
    clients: { count: 2, operations: [{ request: pay, args: {} }] }, check: { consistency: linearizable, model: self } }`,
  'echo.cjs': `require('readline').createInterface({ input: process.stdin }).on('line', (line) => {
      const { src, dest, body } = JSON.parse(line);
      console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + '_ok', in_reply_to: body.msg_id, echo: body.echo } }));
    });`,
  'data.json': '{ "password": "CANARY-data" }',
  'cell.ts': `import { readFileSync } from 'node:fs';
    import { defineProtocol } from 'splitbrain';
    readFileSync('data.json');
    export const cell = defineProtocol({ name: 'cell', volatile: () => ({ value: null }), onRequest: {
      read(node, { ref }) { node.reply(ref, node.volatile.value); },
      write(node, { ref, args }) { if (args) node.volatile.value = args.value; node.reply(ref, null); },
    } });`,
  'cell.yaml': `{ name: cell, summary: x, protocol: ./cell.ts, nodes: 3, until: 200ms,
    clients: { count: 2, operations: [{ request: read }, { request: write }] },
    check: { consistency: linearizable, model: register } }`,
  'rates.csv': 'time,rate,account\n0,5,CANARY-load\n1,10,CANARY-load\n',
  'load.yaml': `{ name: load, summary: x, protocol: ./cell.ts, nodes: 3, until: 2s,
    faults: [{ do: pause, target: n1, at: 500ms, for: 100ms }],
    clients: { ${READS}, rate: 5, load: { series: { file: rates.csv, for: 1s } } } }`,
  'log.csv': `node,start,end,customer,ticket
a,6,7,public,CANARY-column
b,12,13,public,x
CANARY-row,14,15,private,x
c,20,21,public,x
`,
  'sites.csv': 'from,to,latency,contract\neast,west,20,CANARY-latency\nwest,east,20,x\n',
  'fleet.yaml': `{ name: fleet, protocols: [cell.ts], seeds: 2, geography: { file: sites.csv, nodes: [east, west, east] },
    trace: { file: log.csv, where: [customer=public], unit: s, nodes: 3 } }`,
  'sweep.yaml': '{ name: sweep, scenarios: [load.yaml], seeds: 2 }',
  'links.csv': 'source,target,start,end\na,b,0,1\nb,c,5,6\n',
  'history.jsonl': `{"index":0,"time":1,"type":"invoke","process":0,"f":"read","key":"x"}
{"index":1,"time":2,"type":"ok","process":0,"f":"read","key":"x","value":1}
`,
  'steps.txt': 'protocol: raft\n\nquietly tick n1 until candidate\n    n1 is candidate, term 1\n',
  'actions.txt': 'Stand\n',
  'actions.yaml': 'protocol: raft\nactions:\n  Stand: tick n1 until candidate\n',
  'anna.ts': `${GREETING}\n// An answer.`,
  'empty.ts': '',
  'greet.ts': `const properties = [{ property: 'eventually', name: 'greeted', holds: { mark: 'greeted' }, within: '5ms' }];
    export const greeting = { name: 'greeting', title: 'Greet', task: 'Greet.', start: ${JSON.stringify(GREETING)},
      goals: [{ says: 'greets', scenario: { nodes: 1, until: '10ms', properties } }] };`,
  'app/package.json': '{ "scripts": { "start": "node server.js" } }',
  'app/server.js': `require('http').createServer((_, response) => response.end(process.env.DB_PASSWORD ? '{}' : '[]')).listen(3000);`,
  'app/.env': 'DB_PASSWORD=CANARY-dotenv\n',
  'app/session.har': JSON.stringify({ log: { version: '1.2', entries: [LOGIN] } }),
};

/** The files that the rows read. */
export const INPUTS = [...Object.keys(FILES), 'repro.json', 'shard.campaign'];

export async function commandPlace(): Promise<Workplace> {
  const place = new Workplace();
  for (const [name, text] of Object.entries(FILES)) place.write(name, text);
  await place.run(RUN.split(' '));
  place.write('repro.json', readFileSync(place.path('.splitbrain/last-run.json')));
  const { stdout } = await place.run(`fuzz ${PAIRS} --json`.split(' '));
  place.write('shard.campaign', readFileSync(place.path((JSON.parse(stdout) as { campaign: string }).campaign)));
  return place;
}

/** Returns the content of each file in a folder and below it, by its path. */
export function filesIn(place: Workplace): Map<string, Buffer> {
  const names = readdirSync(place.folder, { recursive: true, encoding: 'utf8' }).sort();
  const files = names.filter((name) => statSync(place.path(name)).isFile());
  return new Map(files.map((name) => [name.replaceAll('\\', '/'), readFileSync(place.path(name))]));
}

/** Repros, traces and campaigns repeat a run, so they keep its settings. */
export const REPEATS_A_RUN =
  /^\s*\{\s*("\$schema".*\s*)?"format": ?"splitbrain-(repro|trace|campaign)"|^format: splitbrain-repro$/m;

/** Returns the text of a file, with that of the compressed parts of a page. */
export function unpacked(name: string, content: Buffer): string {
  const text = (name.endsWith('.gz') ? gunzipSync(content) : content).toString();
  const parts = Array.from(text.matchAll(/"([\w+/]{40,}={0,2})"/g), ([, packed]) => {
    try {
      return inflateRawSync(Buffer.from(packed, 'base64')).toString();
    } catch {
      return '';
    }
  });
  return [text, ...parts].join('\n');
}
