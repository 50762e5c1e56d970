import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { faultOfPart } from '../../../../analysis/search/strategies/moves/move.js';
import { MOVES } from '../../../../analysis/search/strategies/moves/moves.js';
import { isPossible } from '../../../../analysis/search/strategies/moves/possible-moves.js';
import { MOVE_WEIGHTS, SEEDS } from '../../../../analysis/search/strategies/weights.js';
import { familyOf } from '../../../../engine/faults/fault.js';
import { FAULT_FAMILIES } from '../../../../engine/protocol/fault-model.js';
import { PlanRandom } from '../../../../harness/swarm/plan-random.js';
import { genericScenario } from '../../../../scenarios/shared/generic-scenarios.js';

const RAFT = genericScenario('raft');
const SITE = { target: 'n1', node: 'n1', peer: 'n2', types: ['RequestVote'], downtime: 100 };

function frameOf(seed: number, changes = {}) {
  return {
    scenario: { ...RAFT, clients: { ...RAFT.clients, retry: true } },
    random: new PlanRandom(String(seed)),
    allowed: { families: FAULT_FAMILIES, duplicates: true },
    nodes: ['n1', 'n2', 'n3', 'n4', 'n5'],
    labels: ['AppendEntries', 'RequestVote'],
    isDatagram: true,
    delayMax: 1_000_000,
    roundTrip: 10_000,
    timeout: 300_000,
    longest: 900_000,
    workTime: 1_000,
    ...changes,
  };
}

/** Returns the faults of twenty draws of a move, on datagrams and on connections. */
function faultsOf(move, changes = {}) {
  const frames = Array.from({ length: 20 }, (_, i) => frameOf(i, { isDatagram: i % 2 === 0, ...changes }));
  const possible = frames.filter((frame) => isPossible(move, frame));
  return possible.flatMap((frame) => move.draw(SITE, frame)(500_000).map(faultOfPart));
}

describe.each(Object.entries(MOVES))('the move %s', (name, move) => {
  it('is used by some recipe', () => expect(Object.keys(MOVE_WEIGHTS[name])).not.toEqual([]));

  it('needs no family besides those that it declares', () => {
    const faults = faultsOf(move, { allowed: { families: move.families, duplicates: true } });
    // The family `membership` allows a `restart`, which is itself a fault of the family `crash`.
    const families = faults.map((fault) => (fault.do === 'restart' ? 'membership' : familyOf(fault)));
    expect(new Set(families)).toEqual(new Set(move.families));
  });

  it('respects a denial of duplicated and of late messages', () => {
    const faults = faultsOf(move, { allowed: { families: FAULT_FAMILIES, duplicates: false }, delayMax: 0 });
    expect(faults.filter(({ rule }) => rule?.duplicate ?? rule?.latency)).toEqual([]);
  });
});

it('gives each strategy the seeds that the manual lists', () => {
  const page = readFileSync(new URL('../../../../docs/internals/search.md', import.meta.url), 'utf8');
  const rows = page.matchAll(/^\| `([a-z]+)` \|((?: \d+ \|){5})$/gm);
  const listed = Array.from(rows, ([, name, cells]) => [name, cells.match(/\d+/g).map(Number)]);
  const actual = Object.entries(SEEDS).map(([name, seeds]) => [name, Object.values(seeds)]);
  expect(Object.fromEntries(listed)).toEqual(Object.fromEntries(actual));
});
