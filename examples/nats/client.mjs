// A client for JetStream's API, over the text protocol of NATS. Each operation has its own connection.
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { connect } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';

const STREAM = { name: 'numbers', subjects: ['numbers'], storage: 'file', num_replicas: 3 };
const SILENCE_MS_MAX = 2000;
const NO_MESSAGE_FOUND = 10037;
const MARKER = 'marker';

/** Calls `work` with a function that publishes a request and returns its reply. */
async function withConnection(host, work) {
  const socket = connect(4222, host);
  socket.setTimeout(SILENCE_MS_MAX, () => socket.destroy(new Error('no answer')));
  const lines = createInterface({ input: socket, crlfDelay: Infinity });
  const closed = once(lines, 'close').then(() => Promise.reject(new Error('connection closed')));
  await Promise.race([once(lines, 'line'), closed]).catch((error) => {
    throw Object.assign(error, { definite: true });
  });

  // A reply is the line `MSG subject …`, followed by one line of JSON.
  const waiting = new Map();
  let subject;
  lines.on('line', (line) => {
    if (line === 'PING') socket.write('PONG\r\n');
    else if (line.startsWith('MSG ')) subject = line.split(' ')[1];
    else if (line.startsWith('{')) waiting.get(subject)?.(JSON.parse(line));
  });
  const inbox = `_INBOX.${randomUUID()}`;
  socket.write(`CONNECT {"verbose":false}\r\nSUB ${inbox}.* 1\r\n`);
  const request = (to, body) =>
    new Promise((resolve) => {
      const replyTo = `${inbox}.${waiting.size}`;
      waiting.set(replyTo, resolve);
      socket.write(`PUB ${to} ${replyTo} ${body.length}\r\n${body}\r\n`);
    });
  return Promise.race([work(request), closed]).finally(() => socket.end());
}

function orThrow(reply) {
  if (reply.error) throw new Error(reply.error.description);
  return reply;
}

export async function createStream(_, { host }) {
  const create = (request) => request(`$JS.API.STREAM.CREATE.${STREAM.name}`, JSON.stringify(STREAM));
  for (;;) {
    await sleep(500);
    const reply = await withConnection(host, create).catch((error) => ({ error }));
    if (!reply.error) return;
  }
}

export async function add({ value }, { host }) {
  orThrow(await withConnection(host, (request) => request(STREAM.name, String(value))));
}

// The marker passes through the stream's log, so every message that was acknowledged earlier precedes it.
export function read(_, { host }) {
  return withConnection(host, async (request) => {
    const { seq: last } = orThrow(await request(STREAM.name, MARKER));
    const get = (seq) => request(`$JS.API.STREAM.MSG.GET.${STREAM.name}`, JSON.stringify({ seq }));
    const replies = await Promise.all(Array.from({ length: last }, (_, i) => get(i + 1)));
    orThrow(replies.at(-1));
    const stored = replies.filter(({ error }) => error?.err_code !== NO_MESSAGE_FOUND).map(orThrow);
    const bodies = stored.map(({ message }) => atob(message.data));
    return bodies.filter((body) => body !== MARKER).map(Number);
  });
}
