import { describe, expect, it } from 'vitest';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { defineProtocol, ms } from '../../../engine/index.js';
import { defineScenario } from '../../../harness/index.js';
import { sampled } from '../../optional.js';

/** The first node copies each write to a backup, and replaces a silent backup by the other node. */
const withSpare = defineProtocol({
  name: 'spare',
  bugs: { 'keeps-dead-backup': { summary: 'The primary never switches to the spare.', property: 'progress' } },
  durable: () => ({ backup: 0 }),
  volatile: () => ({ isHeard: true }),
  onStart(node) {
    if (node.id === node.members[0]) node.setTimer('check', ms(100));
  },
  onTimer: {
    check(node) {
      const { durable, volatile, peers } = node;
      if (!volatile.isHeard && !node.bug('keeps-dead-backup')) durable.backup = (durable.backup + 1) % peers.length;
      volatile.isHeard = false;
      node.send(peers[durable.backup], { type: 'Ping' });
      node.setTimer('check', ms(100));
    },
  },
  onMessage: {
    Ping: (node, _, from) => node.send(from, { type: 'Pong' }),
    Pong: (node) => void (node.volatile.isHeard = true),
    Copy: (node, { ref }, from) => node.send(from, { type: 'Copied', ref }),
    Copied: (node, { ref }) => node.reply(ref, null),
  },
  onRequest: {
    write(node, { ref }) {
      if (node.id !== node.members[0]) return node.redirect(ref, node.members[0]);
      node.send(node.peers[node.durable.backup], { type: 'Copy', ref });
    },
  },
});

describe.each(
  sampled(
    [
      [3, '["n2", "n3"]'],
      [['primary', 'backup', 'spare'], '["backup", "spare"]'],
    ],
    { every: 2 },
  ),
)('with the nodes %j', (nodes, claim) => {
  function campaign(bug?: string, permanent?: string[]) {
    const scenario = defineScenario({
      name: 'spare',
      summary: 'A primary replaces a lost backup by a spare.',
      protocol: withSpare,
      nodes,
      until: '3s',
      progress: '1s',
      clients: { count: 2, timeout: '200ms', operations: [{ request: 'write' }] },
      swarm: { families: ['crash', 'partition'], permanent },
    });
    const outcomes = Array.from({ length: 60 }, (_, i) => fuzzSeed(scenario, `${i + 1}`, { settings: {}, bug }));
    const warnings = outcomes.flatMap((outcome) => outcome.warnings ?? []);
    return {
      failures: [...new Set(outcomes.flatMap(({ property }) => property ?? []))],
      questions: [...new Set(warnings.flatMap(({ isQuestion, message }) => (isQuestion ? message : [])))],
    };
  }

  it('a stall beside an idle node is a question, with the line for either answer', () => {
    const lines = `add swarm: { permanent: ${claim} }; if not, add swarm: { permanent: false }`;
    const { failures, questions } = campaign('keeps-dead-backup');
    expect(failures).toEqual([]);
    expect(new Set(questions.map((question) => question.includes(lines)))).toEqual(new Set([true]));
  });

  it('the advised claim makes the stall a violation', () => {
    expect(campaign('keeps-dead-backup', JSON.parse(claim)).failures).toContain('progress');
  });

  it('the correct code passes, with and without the claim', () => {
    expect(campaign()).toEqual({ failures: [], questions: [] });
    expect(campaign(undefined, JSON.parse(claim))).toEqual({ failures: [], questions: [] });
  });
});
