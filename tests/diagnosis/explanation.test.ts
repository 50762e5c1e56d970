import { expect, it } from 'vitest';
import { neededText } from '../../diagnosis/explain/explanation.js';

const fault = { do: 'crash', whom: 'n2' } as const;
const operation = { at: 0, client: 'c1', request: 'read' } as const;
const part = (needed: boolean) => ({ says: 'crash n2', needed, fault, operation });

it('summarizes what a failure needs, omitting zero counts', () => {
  expect(neededText({ faults: [part(true)], operations: [] })).toBe('1 fault; removing it makes the failure disappear');
  expect(neededText({ faults: [part(true)], operations: [part(true)] })).toBe(
    '1 fault and 1 operation; removing any one of them makes the failure disappear',
  );
  expect(neededText({ faults: [], operations: [part(true), part(false)] })).toBe('2 operations; 1 can be removed');
});
