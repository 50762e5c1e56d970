// A counter on any store. BUG selects a mistake, and EDIT a later change that does not fix it.
import { createServer } from 'node:http';
import { setTimeout as sleep } from 'node:timers/promises';

const { BUG, EDIT } = process.env;

/** @param store has `read`, `write` and an atomic `add` */
export function serveCounter(store) {
  let cached = null;

  async function readAndWrite() {
    const total = await store.read();
    if (EDIT !== 'narrower window') await store.read();
    if (EDIT === 'retry' && (await store.read()) !== total) return readAndWrite();
    return store.write(total + 1);
  }

  async function addLater() {
    await sleep(EDIT === 'narrower window' ? 1 : 5);
    await store.add().catch(() => EDIT === 'retry' && store.add());
  }

  async function add() {
    if (BUG === 'loses-updates') await readAndWrite();
    else if (BUG === 'acknowledges-early') addLater().catch(() => {});
    else await store.add();
    cached = null;
    return null;
  }

  async function read() {
    if (BUG !== 'caches-old-total') return store.read();
    if (cached !== null) return cached;
    const total = await store.read();
    if (EDIT === 'retry' && (await store.read()) !== total) return read();
    await sleep(EDIT === 'narrower window' ? 2 : 5);
    cached = total;
    return total;
  }

  async function handle(method) {
    if (EDIT === 'sleep' && method === 'GET') await sleep(2);
    if (EDIT === 'random sleep') await sleep(20 * Math.random());
    if (EDIT === 'random call') Math.random();
    if (EDIT === 'one more statement') await store.read();
    return method === 'POST' ? add() : read();
  }

  createServer(({ method }, response) => {
    handle(method).then(
      (result) => response.end(JSON.stringify(result)),
      () => response.writeHead(500).end(),
    );
  }).listen(3000);
}
