import type { ScenarioInput } from '../../harness/schema/schema.js';
import { fixedSchedule, read, standingAfter, write } from '../shared/scripted-workload.js';

/** n1 leads terms 1 and 3. n2 leads term 2, and also term 4 if the run gets that far. */
export const leadingByTurns = {
  ...fixedSchedule,
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
} as const satisfies Partial<ScenarioInput>;

/** Clients contact n1 in term 1, and again in term 3 after n2 has written another value. */
export const askedInTwoTerms = [
  write('300ms', 'c1', 'n1', 1),
  // This read starts the first heartbeat round of term 1.
  read('405ms', 'c1', 'n1'),
  write('1900ms', 'c2', 'n2', 2),
  read('2s', 'c3', 'n1'),
];

/** n1 is re-elected while n2 is paused, and is then partitioned. */
export const cutOffInTermThree = [
  { do: 'pause', target: 'n2', at: '920ms', for: '300ms' },
  { do: 'partition', shape: { isolate: 'n1' }, at: '1300ms' },
] satisfies ScenarioInput['faults'];

/** Enough writes for n1 to take a snapshot, which n3 then needs. */
export const fourteenWrites = Array.from({ length: 14 }, (_, i) => write(`${200 + 15 * i}ms`, 'c9', 'n1', i));

/** n1 sends n3 a snapshot in term 1, but the snapshot does not arrive until term 3. */
export const lateSnapshot = [
  // n3 misses the first entries, and the snapshot that it then needs is delayed by 800 ms.
  { do: 'partition', shape: { isolate: 'n3' }, at: '180ms', for: '520ms' },
  {
    do: 'link',
    from: 'n1',
    to: 'n3',
    types: ['InstallSnapshot'],
    rule: { latency: '800ms' },
    at: '650ms',
    for: '200ms',
  },
  { do: 'pause', target: 'n1', at: '800ms', for: '500ms' },
  { do: 'link', from: 'n2', to: 'n3', types: ['InstallSnapshot'], rule: { loss: 1 }, at: '1s', for: '400ms' },
  { do: 'pause', target: 'n2', at: '1310ms', for: '300ms' },
] satisfies ScenarioInput['faults'];
