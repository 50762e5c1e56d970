import { describe, expect, it } from 'vitest';
import { runScenario } from '../../../harness/index.js';
import { plainSeed } from '../../../analysis/search/fuzz/plain-seed.js';
import { withoutCrashes } from '../../../teaching/grading/crash-blame.js';
import { gradeGoal, type GoalRunner } from '../../../teaching/grading/grade-goal.js';
import { scenarioOfGoal } from '../../../teaching/exercises/index.js';
import { exactlyOnce } from '../../../teaching/exercises/labs/exactly-once.js';
import { answerTo, protocolOf, type Edits } from '../answers.js';

const ONCE = 'executes a retried request once';
const STORE = '{ version: 0, data: {} }';

/** Returns the first violation of a goal in three seeds, or `ok`. */
function feedback(says: string, edits: Edits): string {
  const goal = exactlyOnce.goals.find((goal) => goal.says === says)!;
  const scenario = scenarioOfGoal(exactlyOnce, goal, protocolOf(answerTo('exactly-once', edits)));
  const failed = ['1', '2', '3'].map((seed) => runScenario(scenario, { seed })).find(({ verdict }) => verdict !== 'ok');
  return failed === undefined ? 'ok' : (failed.violations[0]?.message ?? failed.verdict);
}

function repeating(name: string): Edits {
  return { 'if (sequence === last.sequence)': `if (sequence === last.sequence && name !== '${name}')` };
}

function storedAs(initial: string, load: string, save = ''): Edits {
  return {
    [`store: ${STORE}`]: `disk: ${initial}`,
    'const { store, sessions } = node.durable;': `const { disk, sessions } = node.durable; const store = ${load};`,
    'sessions[client] = {': `${save} sessions[client] = {`,
  };
}

it.each(['write', 'append', 'cas'])('a repeated %s fails the goal about retries, not the one about size', (name) => {
  expect(feedback(ONCE, repeating(name))).toContain(`was executed twice: ${name}`);
  expect(feedback('keeps its state small', repeating(name))).toBe('ok');
});

describe.each(
  Object.entries({
    'nested fields': storedAs(`{ version: 99, inner: { store: ${STORE} } }`, 'disk.inner.store'),
    'a list in a map': storedAs(`new Map([['main', [${STORE}]]])`, "disk.get('main')[0]"),
    'a string': storedAs(`JSON.stringify(${STORE})`, 'JSON.parse(disk)', 'node.durable.disk = JSON.stringify(store);'),
  }),
)('a store in %s', (_, shape) => {
  it('gets the precise feedback', () => {
    expect(feedback(ONCE, { ...shape, ...repeating('append') })).toMatch(/request \d+ of c\d was executed twice/);
  });

  it('passes if it is correct, even with executions on a tentative copy', () => {
    const tentative = { 'const last': 'execute({ version: store.version, data: {} }, { name, args }); const last' };
    expect(feedback(ONCE, { ...shape, ...tentative })).toBe('ok');
  });
});

it.each<[string, Edits]>([
  ['fails even without crashes', { 'if (sequence < last.sequence) return;': '' }],
  ['before and after a crash', { 'onRequest: {': 'onStart({ durable }) { durable.sessions = {}; }, onRequest: {' }],
])('grading says of the goal about restarts: %s', async (words, edits) => {
  const scenario = scenarioOfGoal(exactlyOnce, exactlyOnce.goals[4]!, protocolOf(answerTo('exactly-once', edits)));
  const crashless = { ...scenario, faults: withoutCrashes(scenario.faults)! };
  const runner: GoalRunner = {
    run: async (seeds) => ({ outcomes: seeds.map((seed) => plainSeed(scenario, seed, {})), lost: null }),
    runWithoutCrashes: async (seeds) => seeds.map((seed) => plainSeed(crashless, seed, {})),
    digestOf: async () => null,
    brokenRule: async () => null,
  };
  expect(await gradeGoal(runner, ['1'])).toMatchObject({ first: { message: expect.stringContaining(words) } });
});
