import { expect, it } from 'vitest';
import type { Fault } from '../../engine/index.js';
import { messageChoice, messageFault } from '../../fuzz/shrink/message-faults.js';

const messages = {
  'n1>n2 Store#1': { at: 500, took: null },
  'n1>n2 Ask#1': { at: 500, took: 20 },
  'n1>n3 Store#1': { at: 500, took: 20 },
  'n1>n2 Store#2': { at: 900, took: 20 },
};

it.each(['loss', 'duplicate'])('a choice of %s becomes a fault, and the fault that choice again', (label) => {
  const key = `net.${label} n1>n2 Store#1`;
  expect(messageChoice(messageFault(key, messages)!, messages)).toEqual({ label, key });
});

it('leaves a fault that is late, that lasts, or that strikes several messages', () => {
  const lost: Fault = { do: 'link', from: 'n1', to: 'n2', rule: { loss: 1 }, at: 900, for: 1 };
  expect(messageChoice(lost, messages)?.key).toBe('net.loss n1>n2 Store#2');
  expect(messageChoice({ ...lost, for: 100 }, messages)).toBeNull();
  expect(messageChoice({ ...lost, at: 500 }, messages)).toBeNull();
  expect(messageChoice(messageFault('net.latency n1>n2 Store#2', messages)!, messages)).toBeNull();
});
