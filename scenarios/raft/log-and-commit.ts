import type { ScenarioInput } from '../../harness/schema/schema.js';
import { twoAgainstThree } from '../shared/fault-plans.js';
import { invariantsOnly, standingAfter, write } from '../shared/scripted-workload.js';
import { threeScriptedServers } from './workload.js';

/** Figure 8 of the Raft paper, (a) to (d): S1 is n1, S5 is n5. */
export const bugFigure8: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-figure-8',
  summary:
    'Figure 8 of the Raft paper: an entry from an old term reaches a majority, and the next leader still overwrites ' +
    'it.',
  teaches:
    'An entry from an earlier term can be overwritten even after a majority has stored it. A leader therefore counts ' +
    'replicas only for entries from its own term, and commits older entries together with those. With --bug ' +
    'commits-old-term-entries, a committed entry is lost.',
  nodes: 5,
  options: { entriesPerAppendMax: 1 },
  nodeOptions: standingAfter(5, { n1: 150, n5: 200 }),
  until: '2500ms',
  script: [write('300ms', 'c1', 'n1', 1)],
  faults: [
    // (a) n1 leads term 1 and replicates the write only to n2.
    {
      do: 'partition',
      name: 'a',
      shape: twoAgainstThree,
      at: '250ms',
      for: '350ms',
    },
    // (b) n1 crashes. n5 wins term 2 with votes from n3 and n4, appends its no-op, and crashes before replicating it.
    { do: 'crash', target: 'n1', at: '350ms', for: '300ms' },
    { do: 'link', from: 'n5', types: ['AppendEntries'], rule: { loss: 1 }, at: '250ms', for: '400ms' },
    { do: 'crash', target: 'n5', when: { mark: 'became-leader', node: 'n5' }, for: '700ms' },
    // (c) n1 leads term 3 and replicates the write to n3 or n4, so a majority has it. n1 is then partitioned.
    ...['n3', 'n4'].map((peer) => ({
      do: 'partition' as const,
      shape: { isolate: 'n1' },
      when: { delivered: 'AppendEntriesReply', node: 'n1', peer, nth: 2, from: '700ms' },
    })),
    // (d) n5 restarts and wins term 4 with votes from n3 and n4.
  ],
};

/**
 * With the planted bug, a delayed heartbeat makes n2 delete the entry that overtook the heartbeat. The leader is then
 * partitioned.
 */
export const bugLateAppend: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-late-append',
  summary: 'An entry overtakes an earlier heartbeat, which arrives after the entry has been stored.',
  teaches:
    'A follower deletes entries only if they conflict with the leader’s. A message that omits later entries is no ' +
    'reason to truncate, because it may have been delayed. With --bug truncates-unconditionally, n2 drops an entry ' +
    'that it has acknowledged.',
  nodeOptions: standingAfter(3, { n1: 150, n2: 400 }),
  until: '1500ms',
  script: [write('320ms', 'c1', 'n1', 1)],
  faults: [
    { do: 'partition', shape: { isolate: 'n3' }, at: '200ms', for: '300ms' },
    { do: 'link', from: 'n1', to: 'n2', rule: { latency: '60ms' }, at: '290ms', for: '25ms' },
    { do: 'partition', name: 'gone', shape: { isolate: 'n1' }, when: { mark: 'truncated-log', node: 'n2' } },
  ],
  notChecked: { 'fault 3': 'only the planted bug truncates the log, and so triggers it' },
};

/**
 * With the bug, n1 reaches only n2 but credits n2's acknowledgements to other followers. n3 then becomes leader without
 * the write.
 */
export const bugMinorityCommit: ScenarioInput = {
  ...invariantsOnly,
  name: 'raft/bug-minority-commit',
  summary: 'A leader that can reach only one of its four followers receives a write.',
  teaches:
    'The leader and one follower are not a majority of five, however many acknowledgements the follower sends. ' +
    'With --bug credits-wrong-follower, the leader credits those acknowledgements to other followers and replies ' +
    'to the client. The leader on the other side of the partition does not have the write.',
  nodes: 5,
  nodeOptions: standingAfter(5, { n1: 150, n3: 400 }),
  until: '1500ms',
  script: [write('350ms', 'c1', 'n1', 1)],
  faults: [{ do: 'partition', shape: twoAgainstThree, at: '250ms', for: '750ms' }],
};

/**
 * n1 appends two entries while partitioned, and n2 and n3 commit different entries at the same indexes. A heartbeat
 * then gives n1 their commit index.
 */
export const bugDivergentSuffix: ScenarioInput = {
  ...threeScriptedServers,
  name: 'raft/bug-divergent-suffix',
  summary: 'An old leader rejoins with uncommitted entries at indexes where the others have committed different ones.',
  teaches:
    'A follower may apply entries up to the leader’s commit index, but only if the same AppendEntries message has ' +
    'confirmed that they match the leader’s log. With --bug commits-past-new-entries, n1 applies its stale entries ' +
    'because the commit index is beyond them.',
  nodeOptions: standingAfter(3, { n1: 150, n2: 300 }),
  until: '1500ms',
  script: [write('300ms', 'c1', 'n1', 1), write('310ms', 'c2', 'n1', 2), write('700ms', 'c3', 'n2', 3)],
  faults: [{ do: 'partition', shape: { isolate: 'n1' }, at: '250ms', for: '550ms' }],
};
