import { viewstampedReplication } from '../../../protocols/viewstamped-replication/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import type { ScenarioInput } from '../../schema/schema.js';
import { servedWithin } from '../liveness-properties.js';
import { standingAfter, write } from '../store-course.js';
import { cutOff, oneCourse } from './workload.js';

/** Three view changes, in each of which somebody hears of a later view and never gets its state. */
const threeViewChanges = {
  // The correct protocol answers no client here, so there is no history to check.
  network: oneCourse.network,
  nodes: 3,
  nodeOptions: standingAfter(3, { n1: 200, n2: 200 }),
  until: '2500ms',
  script: [write('300ms', 'c1', 'n1', 1)],
  faults: [
    // View 0: n1 and n2 prepare the write, and n1 does not learn that n2 has.
    cutOff('n1', 'n3', ['Prepare']),
    cutOff('n2', 'n1', ['PrepareOk']),
    // Whoever asks for state is never heard.
    cutOff(['n1', 'n2', 'n3'], ['n1', 'n2', 'n3'], ['GetState']),
    // View 1: n2 and n3 commit it; n3 is not told that it is committed.
    { do: 'partition', shape: { isolate: 'n1' }, at: '320ms', for: '380ms' },
    cutOff('n2', 'n3', ['Commit'], { at: '320ms', lasts: '280ms' }),
    // n1 is back and hears of view 1. Then of nothing, and starts view changes, until n2 is primary again, in view 4.
    { do: 'partition', shape: { isolate: 'n3' }, at: '600ms', for: '900ms' },
    cutOff('n2', 'n1', ['DoViewChange', 'StartView']),
    cutOff('n2', 'n1', ['Commit'], { at: '800ms', lasts: '650ms' }),
    // n3 is back and hears of view 4. Then n2 is gone, and n1 and n3 change to view 5.
    { do: 'partition', shape: { isolate: 'n2' }, at: '1700ms' },
  ],
} as const satisfies Partial<ScenarioInput>;

/** n4 and n5 crash one after the other, each after having said something for view 1, and recover in view 0. */
const repliesFromBefore = {
  ...oneCourse,
  nodes: 5,
  nodeOptions: standingAfter(5, { n2: 500 }),
  until: '1500ms',
  script: [write('850ms', 'c1', 'n1', 1)],
  faults: [
    // n2 does not hear the primary, and asks for view 1. The primary does not hear of it.
    cutOff('n1', 'n2', null),
    cutOff(['n2', 'n3', 'n4', 'n5'], 'n1', ['StartViewChange']),
    // n4 joins at once, crashes, and recovers in view 0, which is all that n1, n3 and n5 know of.
    cutOff('n2', 'n4', ['StartViewChange'], { at: '540ms' }),
    cutOff(['n2', 'n4'], 'n5', ['StartViewChange'], { lasts: '700ms', rule: { hold: true } }),
    cutOff(['n2', 'n4'], 'n3', ['StartViewChange'], { lasts: '900ms', rule: { hold: true } }),
    { do: 'crash', whom: 'n4', at: '550ms', for: '5ms' },
    // n5 hears both of them and sends DOVIEWCHANGE, which is late; it crashes, and recovers in view 0, as n4 has.
    cutOff('n5', 'n2', ['DoViewChange'], { lasts: '950ms', rule: { hold: true } }),
    cutOff('n2', 'n5', ['StartViewChange'], { at: '720ms' }),
    cutOff(['n3', 'n5'], ['n3', 'n4', 'n5'], ['StartViewChange']),
    { do: 'crash', whom: 'n5', at: '750ms', for: '5ms' },
    // The write is committed in view 0 by n1, n4 and n5. Then n3, which has not got it, joins view 1.
    cutOff('n1', 'n3', null, { at: '800ms' }),
  ],
} as const satisfies Partial<ScenarioInput>;

export const publishedStateTransfer: ScenarioDefinition = {
  ...threeViewChanges,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/published-state-transfer',
  summary: 'State transfer as it was published: three view changes, and a committed write is gone.',
  teaches:
    'A replica that hears of a later view cuts its log back to its commit-number, and then asks for the rest. But ' +
    'others had counted on the operations that it cut. Compare viewstamped-replication/repaired-state-transfer: the ' +
    'same faults, and nothing is lost.',
  options: { truncatesEarly: true },
  expects: { violation: 'Committed Operations Survive' },
};

export const repairedStateTransfer: ScenarioDefinition = {
  ...threeViewChanges,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/repaired-state-transfer',
  summary: 'The same three view changes, with a log that is replaced only when the missing part has come.',
  teaches:
    'A replica keeps its prepared operations until it can replace its log by that of the later view, in one step. So ' +
    'f + 1 replicas have the write all the time.',
};

export const publishedRecovery: ScenarioDefinition = {
  ...repliesFromBefore,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/published-recovery',
  summary:
    'Recovery as it was published: a DOVIEWCHANGE from before a crash counts after it, and a committed write is gone.',
  teaches:
    'By sending DOVIEWCHANGE n5 promises to take no further part in view 0. It crashes, forgets the promise, and takes part again. ' +
    'Compare viewstamped-replication/repaired-recovery: the same faults, and nothing is lost.',
  options: { crashVectors: false },
  expects: { violation: 'Committed Operations Survive' },
};

export const repairedRecovery: ScenarioDefinition = {
  ...repliesFromBefore,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/repaired-recovery',
  summary: 'The same crashes, with crash vectors: messages from before a crash do not count any more.',
  teaches:
    'Every DOVIEWCHANGE tells how often its sender has heard each replica crash. n3 has heard that n5 recovered, so that with its ' +
    'message n2 knows that the one from n5 is of an earlier life.',
};

export const promptDoViewChange: ScenarioDefinition = {
  ...repliesFromBefore,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/prompt-do-view-change',
  summary:
    'The crashes of viewstamped-replication/repaired-recovery, but the DOVIEWCHANGE of n5 arrives before n5 crashes.',
  teaches:
    'A new primary discards a DOVIEWCHANGE that it has already collected when it learns that the sender has crashed since.',
  faults: repliesFromBefore.faults.filter((fault) => !(fault.do === 'link' && fault.types?.includes('DoViewChange'))),
};

export const secondCrash: ScenarioDefinition = {
  ...repliesFromBefore,
  protocol: viewstampedReplication,
  name: 'viewstamped-replication/second-crash',
  summary:
    'The crashes of viewstamped-replication/repaired-recovery, but n5 has crashed once before, and n2 does not know it.',
  teaches:
    'A recovering replica asks f + 1 others how often it has crashed. If n5 relied on the first reply, from n2, it would reuse the ' +
    'number of its previous incarnation, and the DOVIEWCHANGE of that incarnation would count.',
  faults: [
    ...repliesFromBefore.faults,
    { do: 'crash', whom: 'n5', at: '100ms', for: '5ms' },
    cutOff(['n4', 'n5'], 'n2', ['Recovery']),
    cutOff(['n1', 'n3', 'n4'], 'n5', ['CrashVectorReply'], { at: '750ms', lasts: '25ms', rule: { hold: true } }),
  ],
  properties: servedWithin('100ms', 'c1'),
};
