// This file has the credentials of your tests, so do not commit it. splitbrain init writes it again each time.
import { request } from 'node:http';
import { brotliDecompressSync, unzipSync } from 'node:zlib';

const PORT = 3000;
const EXCHANGES = {
  0: {"method":"POST","url":"/bookings","headers":{"host":"127.0.0.1:33753","authorization":"made-up","accept":"*/*","accept-language":"*","sec-fetch-mode":"cors","user-agent":"node"},"text":""},
};

export const setup = () => ({});

// For each state, the exchange that each request sends in it.
const CHOSEN = {
  "postBookings": {
    "postBookings": 0
  }
};
const recorded = (name, usual) => (_, { host }) => send(host, EXCHANGES[CHOSEN[process.env.SPLITBRAIN_STATE]?.[name] ?? usual]);

export const postBookings = recorded('postBookings', 0);

// Sends an exchange as it was recorded. A definite error says that the request had no effect.
async function send(host, { method, url, headers, text, base64 }) {
  const body = base64 === undefined ? Buffer.from(text) : Buffer.from(base64, 'base64');
  const length = body.length > 0 || method !== 'GET' ? { 'content-length': body.length } : {};
  const response = await new Promise((resolve, reject) =>
    request({ host, port: PORT, method, path: url, headers: { ...headers, ...length } }, resolve).on('error', reject).end(body),
  );
  const status = response.statusCode;
  const bytes = Buffer.concat(await response.toArray());
  const decompress = { gzip: unzipSync, deflate: unzipSync, br: brotliDecompressSync }[response.headers['content-encoding']];
  const reply = String(decompress && bytes.length > 0 ? decompress(bytes) : bytes);
  if (status >= 400) throw Object.assign(new Error(`status ${status}: ${reply.slice(0, 300)}`), { status, definite: status < 500 });
  if (status >= 300 && response.headers.location) return { status, body: response.headers.location };
  return { status, body: reply !== '' && /[/+]json\b/.test(response.headers['content-type']) ? JSON.parse(reply) : reply };
}
