import type { ScenarioInput } from '../../harness/schema/schema.js';
import { servedWithin } from '../shared/liveness-properties.js';
import { standingAfter, write } from '../shared/scripted-workload.js';
import { cutOff, fixedSchedule } from './workload.js';

/**
 * A schedule with three view changes, in which replicas learn that a later view exists but never receive the state of
 * that view.
 */
const threeViewChanges = {
  // The correct protocol never replies to a client here, so there is no history to check.
  network: fixedSchedule.network,
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 200, n2: 200 }),
  until: '2500ms',
  script: [write('300ms', 'c1', 'n1', 1)],
  faults: [
    // View 0: n1 and n2 prepare the write, but n2's PREPAREOK is lost.
    cutOff('n1', 'n3', ['Prepare']),
    cutOff('n2', 'n1', ['PrepareOk']),
    // All state requests are lost.
    cutOff(['n1', 'n2', 'n3'], ['n1', 'n2', 'n3'], ['GetState']),
    // View 1: n2 and n3 commit the write, but n3 does not learn that it is committed.
    { do: 'partition', shape: { isolate: 'n1' }, at: '320ms', for: '380ms' },
    cutOff('n2', 'n3', ['Commit'], { at: '320ms', lasts: '280ms' }),
    // n1 reconnects and learns of view 1. It then hears nothing and starts view changes until n2 is primary again, in
    // view 4.
    { do: 'partition', shape: { isolate: 'n3' }, at: '600ms', for: '900ms' },
    cutOff('n2', 'n1', ['DoViewChange', 'StartView']),
    cutOff('n2', 'n1', ['Commit'], { at: '800ms', lasts: '650ms' }),
    // n3 reconnects and learns of view 4. Then n2 is partitioned, and n1 and n3 change to view 5.
    { do: 'partition', shape: { isolate: 'n2' }, at: '1700ms' },
  ],
} as const satisfies Partial<ScenarioInput>;

/** n4 and n5 each send a view-change message for view 1, crash, and recover in view 0. */
const repliesFromBefore = {
  ...fixedSchedule,
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 500 }),
  until: '1500ms',
  script: [write('850ms', 'c1', 'n1', 1)],
  faults: [
    // n2 loses contact with the primary and starts a change to view 1, which the primary does not learn about.
    cutOff('n1', 'n2', null),
    cutOff(['n2', 'n3', 'n4', 'n5'], 'n1', ['StartViewChange']),
    // n4 joins the view change, crashes, and recovers in view 0, the only view that n1, n3 and n5 know.
    cutOff('n2', 'n4', ['StartViewChange'], { at: '540ms' }),
    cutOff(['n2', 'n4'], 'n5', ['StartViewChange'], { lasts: '700ms', rule: { hold: true } }),
    cutOff(['n2', 'n4'], 'n3', ['StartViewChange'], { lasts: '900ms', rule: { hold: true } }),
    { do: 'crash', target: 'n4', at: '550ms', for: '5ms' },
    // n5 hears from n2 and n4 and sends DOVIEWCHANGE, which is delayed. It then crashes and also recovers in view 0.
    cutOff('n5', 'n2', ['DoViewChange'], { lasts: '950ms', rule: { hold: true } }),
    cutOff('n2', 'n5', ['StartViewChange'], { at: '720ms' }),
    cutOff(['n3', 'n5'], ['n3', 'n4', 'n5'], ['StartViewChange']),
    { do: 'crash', target: 'n5', at: '750ms', for: '5ms' },
    // n1, n4 and n5 commit the write in view 0. Then n3, which missed the write, joins view 1.
    cutOff('n1', 'n3', null, { at: '800ms' }),
  ],
} as const satisfies Partial<ScenarioInput>;

export const scenarios: readonly ScenarioInput[] = [
  {
    ...threeViewChanges,
    name: 'viewstamped-replication/published-state-transfer',
    summary: 'State transfer as published in the paper loses a committed write after three view changes.',
    teaches:
      'A replica that learns of a later view truncates its log to its commit-number and then requests the rest, but ' +
      'other replicas were relying on the truncated operations. viewstamped-replication/repaired-state-transfer has ' +
      'the same faults and loses nothing.',
    options: { truncatesEarly: true },
    expects: { violation: 'Committed Operations Survive' },
  },
  {
    ...threeViewChanges,
    name: 'viewstamped-replication/repaired-state-transfer',
    summary:
      'The faults of viewstamped-replication/published-state-transfer, but a log is replaced only once the new ' +
      'entries have arrived.',
    teaches:
      'A replica keeps its prepared operations until it can atomically replace its log with that of the later view, ' +
      'so f + 1 replicas have the write at all times.',
  },
  {
    ...repliesFromBefore,
    name: 'viewstamped-replication/published-recovery',
    summary:
      'Recovery as published in the paper loses a committed write, because a DOVIEWCHANGE sent before a crash still ' +
      'counts after it.',
    teaches:
      'By sending DOVIEWCHANGE, n5 promises to stop participating in view 0. It crashes, forgets the promise, and ' +
      'participates again. viewstamped-replication/repaired-recovery has the same faults and loses nothing.',
    options: { crashVectors: false },
    expects: { violation: 'Committed Operations Survive' },
  },
  {
    ...repliesFromBefore,
    name: 'viewstamped-replication/repaired-recovery',
    summary:
      'The crashes of viewstamped-replication/published-recovery, but crash vectors invalidate messages sent before ' +
      'a crash.',
    teaches:
      'Every DOVIEWCHANGE carries a crash vector: the number of times that each replica has crashed, as far as the ' +
      'sender knows. n3 knows that n5 has recovered, so its message tells n2 that n5’s DOVIEWCHANGE is from an ' +
      'earlier incarnation.',
  },
  {
    ...repliesFromBefore,
    name: 'viewstamped-replication/prompt-do-view-change',
    summary:
      'The crashes of viewstamped-replication/repaired-recovery, but n5’s DOVIEWCHANGE arrives before n5 crashes.',
    teaches:
      'A new primary discards a DOVIEWCHANGE that it has already collected if it learns that the sender has since ' +
      'crashed.',
    faults: repliesFromBefore.faults.filter((fault) => !(fault.do === 'link' && fault.types?.includes('DoViewChange'))),
  },
  {
    ...repliesFromBefore,
    name: 'viewstamped-replication/second-crash',
    summary:
      'The crashes of viewstamped-replication/repaired-recovery, plus an earlier crash of n5 that n2 does not know ' +
      'about.',
    teaches:
      'A recovering replica asks f + 1 others how many times it has crashed. If n5 relied on the first reply, which ' +
      'comes from n2, it would reuse the number of its previous incarnation, and the DOVIEWCHANGE that it sent ' +
      'before the crash would still count.',
    faults: [
      ...repliesFromBefore.faults,
      { do: 'crash', target: 'n5', at: '100ms', for: '5ms' },
      cutOff(['n4', 'n5'], 'n2', ['Recovery']),
      cutOff(['n1', 'n3', 'n4'], 'n5', ['CrashVectorReply'], { at: '750ms', lasts: '25ms', rule: { hold: true } }),
    ],
    properties: servedWithin('100ms', 'c1'),
  },
];
