import { expect, it } from 'vitest';
import { neededText } from '../../search/explain/explanation.js';

const fault = { do: 'crash', whom: 'n2' } as const;
const operation = { at: 0, client: 'c1', request: 'read' } as const;
const part = (needed: boolean) => ({ says: 'crash n2', needed, fault, operation });

it('tells what a small failure needs, and nothing of what it does not have', () => {
  expect(neededText({ faults: [part(true)], operations: [] })).toBe('1 fault: it does not fail without it');
  expect(neededText({ faults: [part(true)], operations: [part(true)] })).toBe(
    '1 fault and 1 operation: it does not fail without any one of them',
  );
  expect(neededText({ faults: [], operations: [part(true), part(false)] })).toBe('2 operations: 1 could be left out');
});
