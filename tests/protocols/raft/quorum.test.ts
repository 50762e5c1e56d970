import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { hasQuorumReached, reachedByQuorum } from '../../../protocols/raft/quorum.js';
import type { RaftNode } from '../../../protocols/raft/shape.js';

it('the counting and sorting implementations agree on the value that a quorum has reached', async () => {
  const server = fc.constantFrom('n1', 'n2', 'n3', 'n4', 'n5', 'n6');
  const voters = fc.uniqueArray(server, { minLength: 1 });
  const known = fc.dictionary(server, fc.nat(4));
  await fc.assert(
    fc.property(voters, fc.option(voters), known, fc.nat(4), fc.nat(5), (voters, oldVoters, known, own, value) => {
      const progress = Object.fromEntries(Object.entries(known).map(([name, round]) => [name, { round }]));
      const configurations = [{ index: 0, configuration: { voters, oldVoters, learners: [] } }];
      const leader = { id: 'n1', volatile: { configurations, progress }, bug: () => false } as unknown as RaftNode;
      const reached = reachedByQuorum(leader, own, ({ round }) => round);
      expect(hasQuorumReached(leader, value, own, ({ round }) => round)).toBe(reached >= value);
    }),
    { seed: 1 },
  );
});
