import type { ScenarioInput } from '../../harness/schema/schema.js';
import { linearizableStore } from '../shared/key-value-workload.js';
import { fixedSchedule, read, write } from '../shared/scripted-workload.js';
import { evenNetwork, threeScriptedNodes } from './workload.js';
import { NO_ADDED_FAULTS } from '../shared/no-added-faults.js';

/** The write of 2 reaches only n1. A read through n2 finds it there. A later read through n3 contacts n2 but not n1. */
export const bugNewOldInversion: ScenarioInput = {
  ...threeScriptedNodes,
  name: 'abd/bug-new-old-inversion',
  summary:
    'A write in progress has reached only one node. One client reads the new value, and then another client reads.',
  teaches:
    'A read must write its value back to a majority before returning it. With --bug reads-without-write-back, the ' +
    'second read returns the old value after the first returned the new one (a new/old inversion).',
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

/** n3 misses both of n1's writes, so a tag derived from n3's local replica is too low. */
export const bugForgottenQuery: ScenarioInput = {
  ...threeScriptedNodes,
  name: 'abd/bug-forgotten-query',
  summary: 'One node writes twice. Then a node that missed both writes performs a third write.',
  teaches:
    'Only a single writer can know the highest tag without a query. With --bug writes-without-query, the second ' +
    'writer picks a tag that is too low, so its write is acknowledged but never read.',
  script: [
    write('100ms', 'c1', 'n1', 1),
    write('200ms', 'c1', 'n1', 2),
    write('400ms', 'c2', 'n3', 3),
    read('500ms', 'c3', 'n2'),
  ],
  faults: [{ do: 'partition', shape: { isolate: 'n3' }, at: '50ms', for: '300ms' }],
};

/** Both queries find no value, so both writes get sequence number 1. Each write reaches its own node first. */
export const bugTiedTags: ScenarioInput = {
  name: 'abd/bug-tied-tags',
  summary:
    'Two nodes write at the same time and find the same highest tag. Clients then read through each of the two nodes.',
  teaches:
    'Concurrent writes can get the same sequence number, so every replica breaks the tie by writer name. With ' +
    '--bug compares-numbers-only, each replica keeps the write that arrived first and acknowledges the other without ' +
    'storing it.',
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
  swarm: NO_ADDED_FAULTS,
};

export const bugDuplicatedReply: ScenarioInput = {
  name: 'abd/bug-duplicated-reply',
  summary: 'A writer can reach only one of the four other nodes, and every reply is duplicated.',
  teaches:
    'A majority counts nodes, not messages. With --bug counts-replies-not-repliers, two nodes count as three, and ' +
    'the write is acknowledged although only a minority has stored it.',
  nodes: 5,
  network: fixedSchedule.network,
  check: fixedSchedule.check,
  until: '1s',
  script: [write('100ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'partition', shape: { isolate: ['n1', 'n2'] }, at: '50ms', for: '300ms' },
    { do: 'link', types: ['QueryReply', 'UpdateReply'], rule: { duplicate: 1 }, at: 0 },
  ],
};

/** n2's reply to n1's first query is held in the network. n1 restarts and queries again after 2 has been written. */
export const bugLateReply: ScenarioInput = {
  ...threeScriptedNodes,
  name: 'abd/bug-late-reply',
  summary: 'A node sends a query, crashes and restarts. The reply to the old query arrives during a new query.',
  teaches:
    'A node may count only replies to its current query. With --bug counts-replies-of-earlier-lives, it accepts ' +
    'a reply to a query from before the crash, and a read misses a write that completed before the read began.',
  script: [
    write('20ms', 'c1', 'n3', 1),
    read('120ms', 'c2', 'n1'),
    write('200ms', 'c1', 'n3', 2),
    read('360ms', 'c3', 'n1'),
  ],
  faults: [
    // n1 gets no replies to its first query. The reply from n2 arrives later.
    { do: 'link', from: 'n3', to: 'n1', rule: { loss: 1 }, at: '100ms' },
    { do: 'link', from: 'n2', to: 'n1', rule: { hold: true }, at: '100ms', for: '267ms' },
    { do: 'crash', target: 'n1', at: '150ms', for: '190ms' },
    // Delay n1's new query, so that the old reply arrives first.
    { do: 'link', from: 'n1', to: 'n2', types: ['Query'], rule: { hold: true }, at: '300ms', for: '100ms' },
  ],
};

/** Both updates leave n1 10 ms after their requests arrive. The first update to n3 is lost. */
export const bugReusedTag: ScenarioInput = {
  name: 'abd/bug-reused-tag',
  summary: 'Two clients write the same key through the same node concurrently, and one update to n3 is lost.',
  teaches:
    'The paper assumes one operation per process at a time, but a server runs many. With --bug reuses-tags, both ' +
    'writes get the same tag, so replicas with different values appear to agree.',
  nodes: 3,
  network: evenNetwork,
  check: { ...linearizableStore, requireInput: false },
  until: '500ms',
  script: [write('100ms', 'c1', 'n1', 1), write('101ms', 'c2', 'n1', 2)],
  faults: [{ do: 'link', from: 'n1', to: 'n3', types: ['Update'], rule: { loss: 1 }, at: '114500us', for: '1ms' }],
};
