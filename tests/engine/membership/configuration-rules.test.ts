import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { ConfigurationRules, haveDisjointQuorums } from '../../../engine/membership/configuration-rules.js';

const NODES = ['a', 'b', 'c', 'd', 'e'];

/** Each node has the first entry of term 1, which is committed. A configuration is written as its voters' letters. */
function cluster(firstVoters) {
  const broken = [];
  const down = new Set();
  const rules = new ConfigurationRules(
    ({ node }) => !down.has(node),
    (rule) => broken.push(rule),
  );
  const step = (node, voters, { term = 1, index, committed = { term: 1, index: 1 }, incarnation = 0 }) =>
    rules.check({ node, incarnation, configuration: { voters: voters.split('') }, asOf: { term, index } }, committed);
  for (const node of NODES) step(node, firstVoters, { index: 1 });
  return { broken, down, step };
}

describe('Configuration Matching', () => {
  it('rejects other voters for the same entry, but not for the same index in another term', () => {
    const { broken, step } = cluster('abc');
    step('a', 'ab', { index: 2 });
    step('b', 'abc', { term: 2, index: 2 });
    expect(broken).toEqual([]);
    step('a', 'ab', { term: 2, index: 2 });
    expect(broken).toEqual(['Configuration Matching']);
  });

  it('forgets an entry that its only holder has lost in a crash', () => {
    const { broken, step } = cluster('a');
    step('a', 'ab', { term: 2, index: 2 });
    step('a', 'a', { index: 1, incarnation: 1 });
    step('a', 'ac', { term: 2, index: 2, incarnation: 1 });
    expect(broken).toEqual([]);
  });
});

describe('Commit Quorum', () => {
  it.each([
    { holder: 'b', crashed: [], expected: [] },
    { holder: 'd', crashed: [], expected: ['Commit Quorum'] },
    { holder: 'd', crashed: ['b'], expected: [] },
  ])('gives $expected for a copy on $holder, after a crash of $crashed', ({ holder, crashed, expected }) => {
    const { broken, down, step } = cluster('abc');
    step(holder, 'abc', { index: 2 });
    for (const node of crashed) down.add(node);
    step('a', 'abc', { index: 2, committed: { term: 1, index: 2 } });
    expect(broken).toEqual(expected);
  });
});

describe('Quorum Overlap', () => {
  it.each([
    { committed: { term: 1, index: 1 }, expected: ['Quorum Overlap'] },
    { committed: { term: 2, index: 2 }, expected: [] },
  ])('gives $expected if the next leader has committed term $committed.term', ({ committed, expected }) => {
    const { broken, step } = cluster('abcd');
    step('a', 'abc', { index: 2 });
    for (const node of 'bcd') step(node, 'abcd', { term: 2, index: 2 });
    step('d', 'bcd', { term: 2, index: 3, committed });
    expect(broken).toEqual(expected);
  });

  it('agrees with a comparison of all pairs of quorums', async () => {
    const subsets = NODES.reduce((all, node) => all.flatMap((subset) => [subset, [...subset, node]]), [[]]);
    const hasMajority = (subset, voters) => subset.filter((node) => voters.includes(node)).length > voters.length / 2;
    const quorumsOf = ({ voters, oldVoters }) =>
      subsets.filter((subset) => hasMajority(subset, voters) && hasMajority(subset, oldVoters ?? voters));
    const voters = fc.subarray(NODES, { minLength: 1 });
    const configuration = fc.record({ voters, oldVoters: fc.option(voters, { freq: 2 }) });
    const agrees = fc.property(configuration, configuration, (a, b) => {
      const expected = quorumsOf(a).some((left) => quorumsOf(b).some((right) => !left.some((n) => right.includes(n))));
      expect(haveDisjointQuorums(a, b)).toBe(expected);
    });
    await fc.assert(agrees, { seed: 1, numRuns: 500 });
  });
});
