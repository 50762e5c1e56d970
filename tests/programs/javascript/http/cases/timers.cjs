const timers = require('node:timers');
const { runCases } = require('./server.cjs');

const { setTimeout: sleep } = timers.promises;
const fields = ({ _destroyed, _idleTimeout, _repeat, _onTimeout }) => [_destroyed, _idleTimeout, _repeat, !!_onTimeout];

/** Resolves once `start` has had its callback called `count` times. */
const afterCalls = (count, start) => new Promise((resolve) => start(() => --count === 0 && resolve()));

async function warningsOf(action) {
  const warnings = [];
  const { emitWarning } = process;
  process.emitWarning = (message, type, code) => warnings.push([message, type, code]);
  await action();
  process.emitWarning = emitWarning;
  return warnings;
}

runCases({
  async undocumentedFields() {
    const [fired, cleared, interval] = [setTimeout(() => {}, 1.5), setTimeout(() => {}), setInterval(() => {}, 2)];
    const before = fields(fired);
    clearTimeout(cleared);
    await sleep(5);
    return [before, ...[fired, cleared, interval.unref()].map(fields), Number.isInteger(fired._idleStart)];
  },
  async refreshAfterFiring() {
    let calls = 0;
    const timer = setTimeout(() => calls++, 1);
    for (const action of [() => {}, () => timer.refresh(), () => timer.close().refresh()]) await sleep(3, action());
    return calls;
  },
  async fieldsThatStopAnInterval() {
    const calls = [];
    for (const change of [{ _idleTimeout: -1 }, { _onTimeout: null }, { _repeat: null }]) {
      const interval = setInterval(() => calls.push(Object.keys(change), Object.assign(interval, change) && 1), 1);
    }
    await sleep(5);
    return calls;
  },
  async fieldThatRepeatsATimeout() {
    let timer;
    await afterCalls(3, (call) => (timer = Object.assign(setTimeout(call, 1), { _repeat: 2 })));
    return fields(timer.unref());
  },
  overflow: () => warningsOf(() => clearTimeout(setTimeout(() => {}, 2 ** 32))),
  removedFunctions: async () => ['enroll', 'unenroll', 'active', '_unrefActive'].filter((name) => name in timers),
  async deletedGlobal() {
    delete globalThis.setInterval;
    return Object.keys(globalThis).includes('setInterval');
  },
});
