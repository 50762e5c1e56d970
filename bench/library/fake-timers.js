// The test that a user would write without splitbrain: three nodes in one process, with no faults, copies or checks.
import { createRequire } from 'node:module';
import FakeTimers from '@sinonjs/fake-timers';

// The package loads a native addon for a store that this benchmark does not use, and that need not be built.
const require = createRequire(import.meta.url);
require.cache[require.resolve('sqlite3')] = { loaded: true, exports: {} };
const { startStore } = await import('./store.js');

const MEMBERS = ['n1', 'n2', 'n3'];
const ignore = () => {};
const sleep = (delayMs) => new Promise((resolve) => setTimeout(resolve, delayMs));
const latencyMs = () => 1 + Math.floor(Math.random() * 9);

/** Runs three nodes and three clients, and returns the number of messages, including requests and replies. */
export async function runOnFakeTimers(durationMs, thinkMs) {
  const clock = FakeTimers.install({ toFake: ['setTimeout', 'clearTimeout', 'setInterval'] });
  const handlers = new Map();
  const servers = new Map();
  let messages = 0;
  for (const id of MEMBERS) {
    const records = [];
    startStore(
      {
        id,
        members: MEMBERS,
        storage: { recordsSync: () => records, appendSync: (record) => records.push(record) },
        send(to, message) {
          messages++;
          setTimeout(() => handlers.get(to)(message), latencyMs());
        },
        onMessage: (handler) => handlers.set(id, handler),
        serve: (functions) => servers.set(id, functions),
        redirect: (leader) => ({ leader }),
        applied: ignore,
        expose: ignore,
      },
      0,
    );
  }
  async function runClient(target) {
    for (let value = 0; ; value++) {
      await sleep(thinkMs + latencyMs());
      const reply = await servers.get(target)[value % 2 === 0 ? 'write' : 'read']({ key: 'x', value });
      await sleep(latencyMs());
      messages += 2;
      target = reply?.leader || target;
    }
  }
  for (const id of MEMBERS) void runClient(id);
  await clock.tickAsync(durationMs);
  clock.uninstall();
  return messages;
}
