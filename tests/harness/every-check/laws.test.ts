import { describe, expect, it } from 'vitest';
import { builtInModels, workloads, writeJepsen, writeJsonl } from '../../../checkers/index.js';
import { canonical } from '../../../checkers/values.js';
import { defineProtocol, type Plain } from '../../../engine/index.js';
import { checkHistory } from '../../../harness/history/check-history.js';
import { historyCheckOf } from '../../../harness/history/history-checks.js';
import { readHistoryText } from '../../../harness/history/history-text.js';
import { withRunNote } from '../../../harness/history/write-run-note.js';
import { defineScenario, runScenario, type Scenario, type ScenarioRun } from '../../../harness/index.js';
import { loadBalancer } from '../../../protocols/load-balancer/protocol.js';
import { fuzzSeed } from '../../../analysis/search/index.js';
import { sampled } from '../../optional.js';
import { ROWS, type Request, type Row } from './rows.js';
import { serve, services } from './services.js';

/*
 * The laws that hold for every check, however its requests are spelled:
 *
 * 1. A serial service passes, or is refused with the spelling to use.
 * 2. Its broken twin never passes.
 * 3. Each answered operation has the reply that the node gave.
 * 4. The file of a run's history gets the run's verdict.
 */

interface Spelling {
  readonly args?: (args: Record<string, unknown>) => unknown;
  readonly steps?: (steps: unknown[]) => unknown;
  readonly reply?: (reply: Plain, service: { isUnordered?: boolean }) => Plain;
  readonly clients?: object;
  readonly nodes?: object;
  /** The owner of the check, if the service is a part behind a load balancer. */
  readonly checkedBy?: 'scenario' | 'part';
}

const isRecord = (value: unknown): value is object => value?.constructor === Object;

const SPELLINGS: Record<string, Spelling> = {
  plain: {},
  'another name': {
    args: (args) => ('value' in args && Object.keys(args).length === 1 ? { item: args['value'] } : args),
  },
  'a further argument': { args: (args) => ({ tenant: 'acme', ...args }) },
  'several keys': { args: (args) => ({ key: '$key', ...args }), clients: { keys: 2 } },
  'named steps': { steps: (steps) => ({ steps }) },
  'maps and sets': {
    reply(reply, { isUnordered }) {
      if (Array.isArray(reply) && isUnordered === true) return new Set(reply);
      return isRecord(reply) && 'a' in reply ? new Map(Object.entries(reply)) : reply;
    },
  },
  'more clients': { clients: { count: 7 } },
  'a standby node': { nodes: { nodes: 2, standby: ['n2'] } },
  'two groups': { nodes: { nodes: 2, groupSize: 1 }, clients: { count: 6 } },
  'behind a part': { checkedBy: 'scenario' },
  'the check of a part': { checkedBy: 'part' },
};

/** The pairs that are refused, each with the spelling that the message asks for. */
const REFUSED: Record<string, RegExp> = {
  // The argument could as well name the lock, so a failure is not reported as such.
  'mutex, another name, broken': /the name key for an argument that selects the object/,
  'semaphore, a further argument, correct': /expected: a number of permits/,
  'semaphore, a further argument, broken': /expected: a number of permits/,
  // `$seen` is the record of the last write, and a register may be called `item`.
  ...Object.fromEntries(
    ['cas-register', 'kv', 'multi-register'].flatMap((model) =>
      ['correct', 'broken'].map((twin) => [`${model}, another name, ${twin}`, /expected: an argument named value/]),
    ),
  ),
  // The workload writes each key once, so it cannot have read another value.
  'long-fork, broken': /expected/,
};

function scenarioOf({ service, operations, check }: Row, spelling: Spelling, isBroken: boolean, replies: Plain[] = []) {
  const { args = (given) => given, steps = (given) => given, reply: encode = (given) => given } = spelling;
  const spelled = (request: Request): Request => ({
    ...request,
    args: Array.isArray(request.args) ? steps(request.args) : args(request.args),
    ...(request.then && { then: request.then.map(spelled) }),
  });
  const kind = services[service];
  const handler = (node, { ref, name, args: given }) => {
    const reply = encode(
      serve({ service, isBroken }, node.durable.states, name, JSON.parse(JSON.stringify(given))),
      kind,
    );
    replies.push(reply);
    node.reply(ref, reply);
  };
  const protocol = defineProtocol({
    name: 'serial',
    durable: () => ({ states: {} }),
    onRequest: Object.fromEntries(Object.keys(kind.requests).map((request) => [request, handler])),
  });
  const { checkedBy } = spelling;
  const edge = { protocol: loadBalancer, uses: { backends: 'app' } };
  const system =
    checkedBy === undefined
      ? { protocol, nodes: 1, ...spelling.nodes }
      : { parts: { edge, app: { protocol, nodes: 1, ...(checkedBy === 'part' && { check }) } } };
  return defineScenario({
    name: 'serial',
    summary: 'One node serves one request at a time.',
    until: '600ms',
    clients: { count: 3, think: '30ms', operations: operations.map(spelled), ...spelling.clients },
    ...system,
    ...(checkedBy !== 'part' && { check }),
    swarm: {},
  } as never);
}

function outcomeOf(scenario: Scenario): ScenarioRun | Error {
  try {
    return runScenario(scenario, { seed: '1' });
  } catch (error) {
    if ((error as { code?: string }).code === 'unfit-check') return error as Error;
    throw error;
  }
}

function verdictsOfFiles({ scenario, result }: ScenarioRun): string[] {
  const history = withRunNote(result.history, { check: historyCheckOf(scenario), result, needsQuietPeriod: true });
  return [writeJsonl(history), writeJepsen(history)].map((text) => {
    const read = readHistoryText([text], { file: 'history' });
    return checkHistory(read, 'history', { model: undefined, consistency: undefined, shouldStop: () => false })
      .judgement.verdict;
  });
}

it('has a row for every model and workload', () => {
  expect(Object.keys(ROWS.models).sort()).toEqual(builtInModels.map(({ name }) => name).sort());
  expect(Object.keys(ROWS.workloads).sort()).toEqual(workloads.map(({ name }) => name).sort());
});

it('every built-in model and workload declares what it reads', () => {
  const rules = builtInModels.flatMap(({ name, operations }) =>
    Object.entries(operations).map(([f, rule]) => ({ name, f, rule })),
  );
  expect(rules.filter(({ rule }) => rule.signature === undefined)).toEqual([]);
  expect(workloads.filter(({ signature }) => signature === undefined)).toEqual([]);
});

describe.each(Object.entries(ROWS))('the %s', (registry, rows) => {
  // A level reads its requests through its model, so the rows of the models cover the other spellings.
  const isLevel = registry.includes('levels');
  const spellings = Object.entries(SPELLINGS).filter(([name]) => !isLevel || /plain|name|of a part|groups/.test(name));

  describe.each(Object.entries(rows))('%s', (name, row) => {
    // Steps have their own keys.
    const hasSteps = row.operations.some(({ args }) => Array.isArray(args));
    const [plain, ...others] = spellings.filter(([spelling]) => !hasSteps || spelling !== 'several keys');
    it.each([plain, ...sampled(others, { every: 5, from: Object.keys(rows).indexOf(name) })])(
      '%s',
      (spellingName, spelling) => {
        for (const isBroken of [false, true]) {
          const replies: Plain[] = [];
          const run = outcomeOf(scenarioOf(row, spelling, isBroken, replies));
          const twin = isBroken ? 'broken' : 'correct';
          const refusal = REFUSED[`${name}, ${spellingName}, ${twin}`] ?? REFUSED[`${name}, ${twin}`];
          if (refusal !== undefined) {
            expect(run).toMatchObject({ message: expect.stringMatching(refusal) });
            continue;
          }
          if (run instanceof Error) throw run;
          expect(run.verdict, `${twin}: ${run.undecided ?? run.violations[0]?.message}`).toBe(
            isBroken ? 'violation' : 'ok',
          );
          const given = new Set(replies.map(canonical));
          const answered = run.result.history.filter(({ type }) => type === 'ok');
          expect(answered.filter(({ reply }) => !given.has(canonical(reply)))).toEqual([]);
          if (spelling.checkedBy !== 'part') expect(verdictsOfFiles(run)).toEqual([run.verdict, run.verdict]);
        }
      },
    );

    if (isLevel || `${name}, broken` in REFUSED) return;
    it('is fuzzed', () => {
      const verdicts = (isBroken: boolean): string[] =>
        ['1', '2', '3'].map((seed) => fuzzSeed(scenarioOf(row, {}, isBroken), seed, { settings: {} }).verdict);
      expect(verdicts(false)).toEqual(['ok', 'ok', 'ok']);
      expect(verdicts(true)).toContain('violation');
    });
  });
});
