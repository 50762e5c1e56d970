import { expect, it } from 'vitest';
import { neededText } from '../../../analysis/diagnosis/explain/explanation.js';

const fault = { do: 'crash', target: 'n2' } as const;
const operation = { at: 0, client: 'c1', request: 'read' } as const;
const part = (needed: boolean) => ({ says: 'crash n2', needed, fault, operation });

it('summarizes what a failure needs, omitting zero counts', () => {
  expect(neededText({ faults: [part(true)], operations: [] })).toBe('1 fault; removing it makes the failure disappear');
  expect(neededText({ faults: [part(true)], operations: [part(true)] })).toBe(
    '1 fault and 1 operation; removing any one of them makes the failure disappear',
  );
  expect(neededText({ faults: [], operations: [part(true), part(false)] })).toBe('2 operations; 1 can be removed');
});

it('counts only faults and operations as untried, although the settings are untried too', () => {
  const faults = [part(false), part(true), part(true)];
  expect(neededText({ faults, operations: [], untested: 2 })).toBe(
    '3 faults; 1 can be removed, and 2 were not tried in time',
  );
  expect(neededText({ faults: faults.slice(1), operations: [], untested: 6 })).toBe(
    '2 faults; no removal was tried in time',
  );
});
