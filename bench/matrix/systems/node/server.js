// A counter that keeps its total in Redis. `DEFECT` selects one of the defects in ../../defects.ts.
import { createServer } from 'node:http';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';

const POOL_SIZE = 6;
const TIMEOUT_MS = 300;

const has = (defect) => process.env.DEFECT === defect;
const state = { acknowledged: 0, lastRead: null };
globalThis.splitbrain?.expose(() => state);

let connection = null;
let hasFailed = false;

function open() {
  const socket = connect(6379, process.env.REDIS_HOST);
  const opened = { socket, waiting: [] };
  const lines = createInterface({ input: socket }).on('error', () => {});
  lines.on('line', (line) => {
    // A string's length has a line of its own.
    if (!line.startsWith('$') || line === '$-1') opened.waiting.shift().resolve(Number(line.replace(':', '')) || 0);
  });
  socket.on('close', () => {
    hasFailed = true;
    if (connection === opened) connection = null;
    for (const { reject } of opened.waiting) reject(new Error('the connection was lost'));
  });
  return opened;
}

async function command(...words) {
  if (hasFailed && has('never-reconnects')) throw new Error('not connected');
  const { socket, waiting } = (connection ??= open());
  socket.write(`*${words.length}\r\n${words.map((word) => `$${String(word).length}\r\n${word}\r\n`).join('')}`);
  const timer = setTimeout(() => socket.destroy(), TIMEOUT_MS);
  return new Promise((resolve, reject) => waiting.push({ resolve, reject })).finally(() => clearTimeout(timer));
}

let lastTurn = Promise.resolve();

async function locked(work) {
  const before = lastTurn;
  let release;
  lastTurn = new Promise((resolve) => (release = resolve));
  await before;
  if (has('keeps-the-lock')) return work().then(release);
  return work().finally(release);
}

let cached = null;

async function add(amount) {
  const increment = () => command('INCRBY', 'total', amount);
  if (has('drops-writes')) return;
  if (has('acknowledges-early')) return void setTimeout(() => increment().catch(() => {}), 100);
  if (has('loses-updates')) return command('SET', 'total', (await command('GET', 'total')) + amount);
  if (has('applies-retries-twice')) return locked(() => increment().catch(increment));
  if (has('hides-errors')) return locked(increment).catch(() => {});
  await locked(increment);
  if (cached !== null) cached += amount;
}

async function read() {
  const { acknowledged } = state;
  const total = cached ?? (await command('GET', 'total'));
  if (has('serves-stale-reads')) cached = total;
  state.lastRead = { total, acknowledged };
  return total;
}

async function handle(method, { pathname, searchParams }) {
  if (pathname !== '/likes') return [404, null];
  if (method === 'GET') return [200, await read()];
  if (has('refuses-writes')) return [404, null];
  await add(Number(searchParams.get('amount')) || 1);
  state.acknowledged += 1;
  return [200, null];
}

let overlapping = 0;

if (has('forgets-after-a-crash')) await command('DEL', 'total').catch(() => {});
createServer(async (request, response) => {
  overlapping += 1;
  // This stands for a pool of which each request holds one connection while it waits for a second one.
  if (has('deadlocks-in-a-burst') && overlapping >= POOL_SIZE) return void (overlapping = Infinity);
  const failure = [has('reports-unknown-as-failed') ? 409 : 500, null];
  const [status, body] = await handle(request.method, new URL(request.url, 'http://server')).catch(() => failure);
  overlapping -= 1;
  response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(body));
}).listen(3000);
