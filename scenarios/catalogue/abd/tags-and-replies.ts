import { abd } from '../../../protocols/abd/protocol.js';
import type { ScenarioDefinition } from '../../schema/scenario.js';
import { linearizableStore } from '../key-value-workload.js';
import { oneCourse, read, write } from '../store-course.js';
import { evenNetwork } from './workload.js';

/** The write of 2 gets no further than n1 that holds it. n2 reads it from there; later n3 asks n2, and not n1. */
export const bugNewOldInversion: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-new-old-inversion',
  summary:
    'A write is under way and only one node holds it. One client reads the new value, and after it another one reads.',
  teaches:
    'Readers must write: a majority must hold a value before a read returns it. With --bug reads-without-write-back ' +
    'the second read gets the old value after the first got the new one.',
  nodes: 3,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [
    write('100ms', 'c1', 'n1', 1),
    write('220ms', 'c2', 'n1', 2),
    read('300ms', 'c3', 'n2'),
    read('420ms', 'c4', 'n3'),
  ],
  faults: [
    { do: 'link', from: 'n1', types: ['Update'], rule: { loss: 1 }, at: '200ms' },
    { do: 'partition', shape: { isolate: 'n3' }, at: '200ms', for: '190ms' },
    { do: 'partition', shape: { isolate: 'n1' }, at: '400ms' },
  ],
};

/** n3 hears of neither of n1's writes, and numbers its own from what it has itself. */
export const bugForgottenQuery: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-forgotten-query',
  summary: 'One node has written twice; then another writes, which has heard of neither.',
  teaches:
    'Only a single writer knows the highest tag without asking. With --bug writes-without-query the second writer’s ' +
    'tag is too low: its write is acknowledged, and never seen.',
  nodes: 3,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [
    write('100ms', 'c1', 'n1', 1),
    write('200ms', 'c1', 'n1', 2),
    write('400ms', 'c2', 'n3', 3),
    read('500ms', 'c3', 'n2'),
  ],
  faults: [{ do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '300ms' }],
};

/** Both queries find nothing, so both writes have number 1; each reaches its own node first. */
export const bugTiedTags: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-tied-tags',
  summary: 'Two nodes write at the same moment and find the same highest tag; then clients read, here and there.',
  teaches:
    'Two writes may well have the same number, so the writer’s name decides, and all replicas decide alike. With ' +
    '--bug compares-numbers-only each keeps the write that came first, and acknowledges the other without storing it.',
  nodes: 3,
  network: evenNetwork,
  check: linearizableStore,
  until: '1s',
  script: [
    write('100ms', 'c1', 'n1', 1),
    write('100ms', 'c2', 'n2', 2),
    read('200ms', 'c3', 'n1'),
    read('300ms', 'c4', 'n2'),
    read('400ms', 'c3', 'n1'),
  ],
};

export const bugDuplicatedReply: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-duplicated-reply',
  summary: 'A writer reaches one node of four others, and every reply of that one arrives twice.',
  teaches:
    'A majority is made of nodes and not of messages. With --bug counts-replies-not-repliers two nodes pass for three, and the write ' +
    'is acknowledged though most do not hold it.',
  nodes: 5,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [write('100ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '50ms', for: '300ms' },
    { do: 'link', types: ['QueryReply', 'UpdateReply'], rule: { duplicate: 1 }, at: 0 },
  ],
};

/** n2's answer to n1's first question waits on the link; n1 restarts, and asks again after 2 was written. */
export const bugLateReply: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-late-reply',
  summary: 'A node asks, crashes and comes back. A reply to its earlier question arrives when it asks something new.',
  teaches:
    'A majority’s answers count if they were given after the question. With --bug counts-replies-of-earlier-lives an old answer passes ' +
    'for a new one, and a read misses a write that was completed before it began.',
  nodes: 3,
  network: oneCourse.network,
  check: oneCourse.check,
  until: '1s',
  script: [
    write('20ms', 'c1', 'n3', 1),
    read('120ms', 'c2', 'n1'),
    write('200ms', 'c1', 'n3', 2),
    read('360ms', 'c3', 'n1'),
  ],
  faults: [
    // n1 hears nobody while it asks for the first time, and what n2 has answered comes later.
    { do: 'link', from: 'n3', to: 'n1', rule: { loss: 1 }, at: '100ms' },
    { do: 'link', from: 'n2', to: 'n1', rule: { hold: true }, at: '100ms', for: '267ms' },
    { do: 'crash', whom: 'n1', at: '150ms', for: '190ms' },
    // The new question takes long.
    { do: 'link', from: 'n1', to: 'n2', types: ['Query'], rule: { hold: true }, at: '300ms', for: '100ms' },
  ],
};

/** Both updates leave n1 10 ms after their requests came; the first one's to n3 is lost. */
export const bugReusedTag: ScenarioDefinition = {
  protocol: abd,
  name: 'abd/bug-reused-tag',
  summary: 'Two clients write the same key through the same node at once, and one update gets lost on its way to n3.',
  teaches:
    'In the paper a process has one operation at a time. A server has many: with --bug reuses-tags both writes get one tag, and ' +
    'replicas that hold different values take each other for equal.',
  nodes: 3,
  network: evenNetwork,
  check: { ...linearizableStore, requireInput: false },
  until: '500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('101ms', 'c2', 'n1', 2)],
  faults: [{ do: 'link', from: 'n1', to: 'n3', types: ['Update'], rule: { loss: 1 }, at: '114500us', for: '1ms' }],
};
