import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { ShareOfProcess, StepWatch, threadNumber, useOfThread, type Lost } from '../../node/pool/thread-time.js';

/** Looks every 250 ms at one step, until it is given up or was looked at a thousand times. */
function watched(cpuMsEach: number, asleep: boolean, step = (_: number) => 7): Lost | null {
  const watch = new StepWatch(10_000);
  for (let i = 1; i <= 1_000; i++) {
    const lost = watch.look(step(i), { cpuMs: i * cpuMsEach, asleep }, 250);
    if (lost !== null) return lost;
  }
  return null;
}

describe('a step', () => {
  it('that keeps a processor busy is given up', () => expect(watched(250, false)).toBe('loops'));
  it('that sleeps is given up', () => expect(watched(0, true)).toBe('waits'));
  it('that hardly gets a processor is not', () => expect(watched(1, false)).toBeNull());
  it('is judged by itself', () => expect(watched(250, false, (i) => i >> 3)).toBeNull());
  it('is none between two others', () => expect(watched(250, false, () => 0)).toBeNull());
});

it.runIf(process.platform === 'linux')("another thread's time and sleep are seen", async () => {
  const script = `const { parentPort, workerData } = require('node:worker_threads');
    const thread = Number(require('node:fs').readlinkSync('/proc/thread-self').split('/').at(-1));
    while (process.cpuUsage().user < workerData) ;
    parentPort.postMessage(thread);
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0);`;
  const worker = new Worker(script, { eval: true, workerData: process.cpuUsage().user + 200_000 });
  const thread = await new Promise<number>((resolve) => worker.once('message', resolve));
  while (useOfThread(thread)?.asleep === false) await new Promise(setImmediate);
  expect(useOfThread(thread)).toEqual({ cpuMs: expect.any(Number), asleep: true });
  expect(useOfThread(thread)!.cpuMs).toBeGreaterThan(0);
  expect(threadNumber()).not.toBe(thread);
  await worker.terminate();
});

it('where the system tells of no thread, one gets less than its share of the process', () => {
  expect(useOfThread(0)).toBeNull();
  const share = new ShareOfProcess();
  const before = process.cpuUsage();
  while (process.cpuUsage(before).user < 50_000);
  const { user, system } = process.cpuUsage(before);
  const { cpuMs, asleep } = share.use(1, 100);
  expect(asleep).toBe(false);
  expect(cpuMs).toBeGreaterThan(0);
  expect(cpuMs).toBeLessThan(((user + system) / 1_000) * 0.75);
});
