import { setTimeout as sleep } from 'node:timers/promises';
import Redis from 'ioredis';
import Redlock from 'redlock';

const stores = ['redis1', 'redis2', 'redis3'].map((host) => new Redis({ host }).on('error', () => {}));
const redlock = new Redlock(stores, { automaticExtensionThreshold: 300 });

/** Works for 200 ms, and stops as soon as it learns that the lock is lost. */
async function work(isHeld) {
  if (!isHeld()) return;
  globalThis.splitbrain?.mark('enter');
  for (let slice = 0; slice < 4 && isHeld(); slice++) await sleep(50);
  globalThis.splitbrain?.mark('leave');
}

/** Relies on the signal through which the package reports a lost lock. */
function trustSignal() {
  return redlock.using(['job'], 1000, (signal) => work(() => !signal.aborted));
}

/** The control: checks the lock's remaining validity, as step 3 of the Redlock algorithm requires. */
async function checkExpiry() {
  const lock = await redlock.acquire(['job'], 1000);
  await work(() => Date.now() + 50 < lock.expiration);
  await lock.release();
}

const takeTurn = process.env.CHECK_EXPIRY === 'true' ? checkExpiry : trustSignal;
for (;;) {
  await sleep(Math.random() * 300);
  // The lock may be busy or unreachable. The next turn tries again.
  await takeTurn().catch(() => {});
}
