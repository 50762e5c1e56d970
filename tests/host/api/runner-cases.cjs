// The tests that other-realms.programs.test.ts gives to Jest and vitest. They run in a folder that it has prepared.

const { once } = require('node:events');
const { createServer } = require('node:http');
const { reference } = require('./reference.json');

module.exports = ({ test, expect, mocks, engine, node, runtime, scenarios, testing }) => {
  const check = async (name) => testing.expectNoFailure(await node.loadScenario(`${name}.yaml`), { seeds: 1 });
  const run = (scenario, options) =>
    runtime.inMacrotask(() => scenarios.runScenario(scenario, { seed: '1', ...options }));
  const scenarioOf = (protocol) =>
    scenarios.defineScenario({ protocol, name: 'a', summary: 'A.', nodes: 2, until: '1s' });

  test('a program that outlives its lease fails', async () => {
    const error = await check('lease').catch((thrown) => thrown);
    expect(error.message).toMatch(/violation[^]*expired/);
    expect([error instanceof Error, error instanceof testing.ScenarioFailure]).toEqual([true, true]);
  });

  test('a run has the digest that the command prints, even with fake timers', async () => {
    const scenario = await node.loadScenario('ambient.yaml');
    mocks.useFakeTimers();
    const { verdict, result } = await run(scenario).finally(() => mocks.useRealTimers());
    expect([verdict, result.digest]).toEqual(['ok', reference]);
  });

  test('fetch does not reach a real server', async () => {
    const server = createServer((_, response) => response.end()).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const env = { PORT: server.address().port };
    const protocol = runtime.definePrograms({ base: __filename, programs: './fetch.js', env });
    const { result } = await run(scenarioOf(protocol)).finally(() => server.close());
    expect([...result.marks]).toEqual([['ECONNREFUSED', 2]]);
  });

  test('a scenario in TypeScript can use a service', async () => {
    const { result } = await run(await node.loadScenario('ping.ts'));
    expect(result.marks.get('+PONG')).toBe(1);
  });

  test('a refusal is a usage error, not a violation', () => expect(check('spawn')).rejects.toThrow(engine.UsageError));

  test('a passing test prints its limits', async () => {
    const warn = mocks.spyOn(console, 'warn').mockImplementation(() => {});
    const scenario = await node.loadScenario('threads.yaml');
    await testing.expectNoFailure(scenarios.withSettings(scenario, { 'notChecked.results': 'none' }), { seeds: 1 });
    expect(warn.mock.calls).toContainEqual([expect.stringMatching(/^threads: not checked: data races: /)]);
  });

  test('handlers of the test file can use objects, maps and sets', async () => {
    const protocol = engine.defineProtocol({
      name: 'greetings',
      durable: () => ({ seen: new Map() }),
      onStart: (self) => self.broadcast({ type: 'Hello', names: new Set([self.id]) }),
      onMessage: {
        Hello(self, { names }, from) {
          self.durable.seen.set(from, { names: [...names] });
          if (!structuredClone(self.durable.seen).has(from)) throw new Error('the copy of the map is empty');
          self.mark(String(names instanceof Set && self.durable.seen instanceof Map && !(names instanceof Map)));
        },
      },
    });
    const direct = await run(scenarioOf(protocol));
    const recorded = await run(scenarioOf(protocol), { executionMode: 'recorded' });
    expect([direct.violations, recorded.violations]).toEqual([[], []]);
    expect(recorded.result.marks).toEqual(new Map([['true', 2]]));
    expect(recorded.result.digest).toBe(direct.result.digest);
  });
};
