import { expect, it } from 'vitest';
import type { TraceEvent } from '../../../engine/index.js';
import { parseSearch } from '../../../analysis/report/model/search.js';

it.each<[string, string, Partial<TraceEvent>]>([
  ['c1 completes write', 'c1 is answered write', { kind: 'ok', node: 'c1', name: 'write' }],
  ['c1 invokes read', 'c1 asks for read', { kind: 'invoke', node: 'c1', name: 'read' }],
  ['the network duplicates Vote', 'the network copies Vote', { kind: 'duplicate' }],
  ['Vote dropped when sent', 'Vote is lost at sending', { kind: 'drop', place: 'sending' }],
  ['n1 disk sync completes', 'n1 disk has synced', { kind: 'sync' }],
  ['n1 connection to n2 is reset', 'n1 loses its connection to n2', { kind: 'connection', name: 'reset' }],
  ['starts as a twin', 'starts as a copy', { kind: 'start', why: 'twin' }],
  ['n1 restarts', 'n1 starts: upgrade', { kind: 'start', why: 'upgrade' }],
  ['ended: crash n1', 'over: crash n1', { kind: 'fault', name: 'end', why: 'crash n1' }],
])('matches both the current wording "%s" and the wording of older lesson files, "%s"', (current, older, fields) => {
  const send: TraceEvent = { id: 1, time: 0, kind: 'send', node: 'n1', peer: 'n2', cause: 0, name: 'Vote' };
  for (const query of [current, older]) {
    const matches = parseSearch(query)!;
    expect([matches({ ...send, ...fields }, null), matches(send, null)]).toEqual([true, false]);
  }
});

it.each([
  ['busy', true],
  ['busy:true node:n1', true],
  ['busy:false', false],
  ['changes:log', true],
  ['log[3]', true],
  ['log[2]', false],
  ['term>1', true],
  ['changes:tick', false],
  ['volatile', false],
])('decides whether "%s" finds a step by its changes of state', (query, isFound) => {
  const step: TraceEvent = { id: 1, time: 0, kind: 'timer', node: 'n1', cause: 0, name: 'tick' };
  const changes = [
    { path: ['volatile', 'busy'], to: true },
    { path: ['durable', 'log', 3], to: { term: 2 } },
  ];
  expect(parseSearch(query)!(step, null, changes)).toBe(isFound);
});
