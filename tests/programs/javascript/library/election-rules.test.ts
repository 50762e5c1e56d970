import { expect, test } from 'vitest';
import { falseClaimsIn } from '../../../../bench/explanations/claims.js';
import { keyFindingsOf } from '../../../../analysis/diagnosis/explain/chain.js';
import { makeRepro } from '../../../../analysis/diagnosis/repro/repro.js';
import { runScenario, type RunOptions } from '../../../../harness/index.js';
import { inMacrotask, type ProgramsDefinition } from '../../../../programs/index.js';
import { reportingChecks } from '../../../../analysis/search/fixes/reporting-checks.js';
import { fuzzSeed } from '../../../../analysis/search/index.js';
import { scenarioOf, type Setup } from '../../programs.js';

type Consensus = NonNullable<ProgramsDefinition['consensus']>;

/** One node runs `first` at 0.1 s, on line 4, and `second` at 1 s, on line 5. */
function twoSteps(first: string, second: string, consensus: Consensus, setup: Setup = {}) {
  const main = `const { voted } = splitbrain, node = { role: 'leader', term: 0 }, now = Date.now() % 1e6;
splitbrain.expose(() => node);
const at = (time, action) => now < time && setTimeout(action, time - now);
at(100, () => { ${first}; });
at(1000, () => { ${second}; });`;
  return scenarioOf({ 'node.js': main }, { nodes: 1, define: { library: true, consensus }, ...setup });
}

const run = (scenario: ReturnType<typeof twoSteps>, options: Partial<RunOptions> = {}) =>
  inMacrotask(() => runScenario(scenario, { seed: '1', requireChecks: false, ...options }));

const CRASH = { do: 'crash', target: 'n1', at: '500ms', for: '100ms' } as const;
const RESTART: Setup = { faults: [CRASH] };
const WIPE: Setup = { faults: [{ ...CRASH, disk: 'wiped' }] };
const DAMAGE: Setup = { faults: [{ do: 'disk', how: 'corrupt', target: 'n1', at: '400ms' }, CRASH] };
const SHUTDOWN: Setup = { faults: [{ do: 'shutdown', target: 'n1', at: '500ms' }] };
const FALL = ['node.term = 3', 'node.term = 2'] as const;
const TWO_VOTES = ["voted(1, 'a')", "voted(1, 'b')"] as const;

test.each([
  ['a falling term', 'Term Order', ...FALL, {}],
  ['a falling big integer', 'Term Order', 'node.term = 10n', 'node.term = 9n', {}],
  ['a lower term after a restart', undefined, ...FALL, RESTART],
  [
    'a pre-vote that fails',
    undefined,
    "node.role = 'PreCandidate'; node.term = 1",
    "node.role = 'follower'; node.term = 0",
    {},
  ],
  ['term 0 during a shutdown', undefined, "node.term = 3; process.on('SIGTERM', () => (node.term = 0))", '', SHUTDOWN],
  ['terms without a known order', undefined, "node.term = '9'", "node.term = '10'", {}],
  ['two votes', 'Single Vote', ...TWO_VOTES, {}],
  ['two votes around a restart', 'Single Vote', ...TWO_VOTES, RESTART],
  ['a second vote in an earlier term', 'Single Vote', "voted(1, 'a'); voted(2, 'b')", "voted(1n, 'b')", {}],
  ['two votes in one ballot', 'Single Vote', 'voted({ round: 1 }, 0)', 'voted({ round: 1 }, 1)', {}],
  ['two votes around a wipe', undefined, ...TWO_VOTES, WIPE],
  [
    'two votes around damage',
    undefined,
    "splitbrain.storage.setSync('vote', 'a'); voted(1, 'a')",
    "voted(1, 'b')",
    DAMAGE,
  ],
  ['a repeated vote', undefined, 'voted(1, 2)', "voted(1, '2')", RESTART],
  ['votes in two terms', undefined, "voted(1, 'a')", "voted(2, 'b')", {}],
  ['empty votes', undefined, "voted(1, null); voted(1, '')", "voted(1, 'b')", {}],
])('with %s, the violation is %s', async (_, property, first, second, setup) => {
  expect((await run(twoSteps(first, second, 'strict', setup))).violations[0]?.property).toBe(property);
});

test.each([
  ['term', FALL, {}, 'n1 reached term 3 at 0.100 s, and fell back to term 2 at 1.000 s without a restart'],
  [
    'vote',
    TWO_VOTES,
    RESTART,
    'n1 voted twice in term 1: for a at 0.100 s (node.js:4), and after a restart for b at 1.000 s (node.js:5)',
  ],
] as const)(
  'the rule %s fails a whole run, and keeps the digest, unless it is named',
  async (kind, [first, second], setup, message) => {
    const runWith = (consensus: Consensus) => run(twoSteps(first, second, consensus, setup));
    const unchecked = await runWith(['order']);
    expect(unchecked.warnings).toEqual([]);
    for (const consensus of [true, ['election']] as const) {
      const { violations, result } = await runWith(consensus);
      expect(result.digest).toBe(unchecked.result.digest);
      expect(violations).toMatchObject([{ property: `strict/${kind}`, message }]);
    }
    expect((await runWith([kind])).violations).toMatchObject([{ message }]);
  },
);

test('a run continues to the harm, but the repro of the warning keeps its property', async () => {
  const harm = "node.term = 2; setTimeout(() => [1, 1].map((index) => splitbrain.applied(index, 'a')), 100)";
  const scenario = twoSteps('node.term = 3', harm, true);
  expect(await run(scenario)).toMatchObject({
    violations: [{ property: 'Apply Order' }],
    warnings: [{ kind: 'term' }],
  });
  expect((await run(scenario, { sought: 'term' })).violations[0]?.property).toBe('strict/term');
});

test("the fuzzer's short runs, which look for no warnings, fail too", async () => {
  const { violations } = await run(twoSteps(...FALL, true), { warnings: false });
  expect(violations).toMatchObject([{ property: 'strict/term' }]);
});

test('a schedule of phases reports a second vote, with a repro', async () => {
  const main = `setInterval(() => splitbrain.peers.forEach((peer) => splitbrain.send(peer, { type: 'Ask' })), 100);
splitbrain.onMessage((_, from) => splitbrain.voted(1, from));`;
  const swarm: Setup['swarm'] = { strategies: ['phases'], families: ['link'] };
  const scenario = scenarioOf({ 'node.js': main }, { nodes: 3, define: { library: true, consensus: true }, swarm });
  expect(await inMacrotask(() => fuzzSeed(scenario, '1', { settings: {} }))).toMatchObject({
    strategy: 'phases',
    verdict: 'violation',
    repro: { property: 'strict/vote' },
  });
});

test('a rule without input is not checked', async () => {
  const checked = async (first: string) =>
    (await run(twoSteps(first, '', true))).coverage.flatMap(({ check, reason }) => (reason === null ? check : []));
  expect(await checked('')).toEqual(['Election Safety']);
  expect(await checked("voted(++node.term, 'a')")).toEqual(['Election Safety', 'terms', 'votes']);
});

test.each([
  [true, ['votes']],
  ['strict', ['Single Vote']],
  [['order'], []],
] as const)('with consensus %j, a fix of the warning needs the checks %j', (consensus, checks) => {
  expect(reportingChecks(twoSteps('', '', consensus), { property: 'strict/vote' })).toEqual(checks);
});

test('a vote without a term is a mistake of the adapter', () =>
  expect(run(twoSteps("voted(undefined, 'a')", '', true))).rejects.toThrow(
    'node.js:4: splitbrain.voted: expected a term',
  ));

const STORED_VOTES = ["node.vote = 'a'; voted(1, 'a')", "node.vote = 'b'; voted(1, 'b')"] as const;

test.each([
  ['falls from term 3 to term 2', FALL, 'strict', {}, [5]],
  ['falls from term 3 to term 2', FALL, true, { strict: true }, [5]],
  ['gives b its vote in term 1, despite its vote for a at 0.100 s', STORED_VOTES, 'strict', RESTART, [4, 5]],
] as const)('the report says that a node %s', async (fact, [first, second], consensus, setup, lines) => {
  const scenario = twoSteps(first, second, consensus, setup);
  const repro = makeRepro(await run(scenario), {});
  const findings = await inMacrotask(() => keyFindingsOf(scenario, repro, {}));
  const proven = findings.suspects.filter(({ isWeak }) => isWeak !== true);
  expect(proven.map(({ line }) => line)).toEqual(lines);
  expect(proven.at(-1)!.says).toContain(fact);
  expect(findings.keySteps.map(({ time }) => time)).toEqual(expect.arrayContaining([100_000, 1_000_000]));
  expect(await inMacrotask(() => falseClaimsIn(findings, { scenario, repro }))).toEqual([]);
});

test('the report of a second vote shows the messages since the first, which may have erased it', async () => {
  const main = `const node = { vote: null };
splitbrain.expose(() => ({ role: 'follower', term: 1 }));
splitbrain.onMessage(({ type, candidate }) => {
  if (type === 'Append') node.vote = null;
  else if (node.vote === null) splitbrain.voted(1, (node.vote = candidate));
});
const messages = [{ type: 'Ask', candidate: 'a' }, { type: 'Append' }, { type: 'Ask', candidate: 'b' }];
if (splitbrain.id === 'n1') messages.forEach((message, i) => setTimeout(() => splitbrain.send('n2', message), 100 * i));`;
  const scenario = scenarioOf({ 'node.js': main }, { nodes: 2, define: { library: true, consensus: 'strict' } });
  const repro = makeRepro(await run(scenario), {});
  const { keySteps } = await inMacrotask(() => keyFindingsOf(scenario, repro, {}));
  expect(keySteps.find(({ says }) => says.includes('Append'))?.source.line).toBe(4);
});

test("a vote that a package reports has the line of the program's own call", async () => {
  const files = {
    'node.js': "const vote = require('ballot');\nvote('a');\nvote('b');",
    'node_modules/ballot/index.js': 'module.exports = (candidate) => splitbrain.voted(1, candidate);',
  };
  const { violations } = await run(scenarioOf(files, { define: { library: true, consensus: ['vote'] } }));
  expect(violations[0]!.message).toMatch(/\(node.js:2\), and for b at .* \(node.js:3\)/);
});
