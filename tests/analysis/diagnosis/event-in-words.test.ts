import { describe, expect, it } from 'vitest';
import { describeAtNode, describeEvent } from '../../../analysis/diagnosis/event-in-words.js';
import { stepsInWords } from '../../../analysis/search/explore/steps-in-words.js';

describe('an event has the same words everywhere', () => {
  it.each([
    [{ kind: 'start', why: 'restart' }, { kind: 'restart' }, 'n1 restarts'],
    [{ kind: 'crash' }, { kind: 'crash' }, 'n1 crashes'],
    [
      { kind: 'timer', name: 'retry', body: 'x' },
      { kind: 'timer', name: 'retry', key: 'x' },
      'n1’s timer retry fires (x)',
    ],
    [{ kind: 'sync' }, { kind: 'synced' }, 'n1’s disk sync completes'],
    [
      { kind: 'connection', name: 'reset', peer: 'n2' },
      { kind: 'connection', event: 'reset', peer: 'n2' },
      'n1’s connection to n2 is reset',
    ],
  ])('in a trace and in a path of the explorer: %o', (event, step, sentence) => {
    expect(describeEvent({ ...event, node: 'n1' })).toBe(sentence);
    expect(stepsInWords([{ ...step, node: 'n1', choices: [], marks: [] }])).toEqual([sentence]);
    expect(describeAtNode({ ...event, node: 'n1' })).toBe(sentence.replace(/^n1(’s)? /, ''));
  });

  it('a failed sync is not called complete', () => {
    expect(describeEvent({ kind: 'sync', node: 'n1', name: 'onDisk.failed' })).toBe('n1’s disk sync fails');
  });

  it('a timer of a program has its delay, but not its serial number', () => {
    const timer = { kind: 'timer', node: 'n1', name: 'setTimeout', body: '50 ms #3' };
    expect(describeEvent(timer)).toBe('n1’s setTimeout fires after 50 ms');
  });
});
