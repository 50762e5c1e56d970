import { expect, test } from 'vitest';
import { notCheckedIn } from '../../../harness/check/coverage.js';
import { runPrograms } from '../programs.js';

const PRELUDE = `const [fs, dns, children] = ['fs', 'dns', 'child_process'].map((name) => require(name));`;
const FILES = { 'package.json': '{ "scripts": { "start": "node empty.js" } }', 'empty.js': '' };

/** Each program sets the option if `isSet` is true. */
const CASES: [check: string, code: string, isAvailable?: boolean][] = [
  ['the option uid of a child process', `children.spawn('true', [], isSet ? { uid: 0 } : {})`],
  ['the option shell of a child process', `children.exec('true', { shell: isSet ? '/bin/zsh' : '/bin/bash' })`],
  ['the option ignore of fs.watch', `fs.watch('.', isSet ? { ignore: '*.log' } : {}).close()`],
  ['the option V4MAPPED of dns.lookup', `dns.lookup('n1', { family: 6, hints: isSet ? dns.V4MAPPED : 0 }, () => {})`],
  [
    'the option dispatcher of WebSocket',
    `new WebSocket('ws://127.0.0.1', isSet ? { dispatcher: {} } : {}).onerror = () => {}`,
  ],
  [
    'the option schedulingPolicy of node:cluster',
    `const cluster = require('cluster');
     if (isSet) cluster.schedulingPolicy = cluster.SCHED_NONE;
     if (cluster.isPrimary) cluster.fork(); else process.exit()`,
  ],
  [
    'the option O_DIRECT of open',
    `fs.openSync('empty.js', isSet ? fs.constants.O_DIRECT : 0)`,
    process.platform === 'linux',
  ],
  ['the option reusePort of server.listen', `require('net').createServer().listen({ port: 1, reusePort: isSet })`],
  ['tsx --tsconfig', `children.exec('tsx ' + (isSet ? '--tsconfig a.json' : '--no-cache') + ' empty.js')`],
  ['npm --node-options', `children.exec('npm start ' + (isSet ? '--node-options=--x' : '--silent'))`],
  ['npx --node-options', `children.exec('npx ' + (isSet ? '--node-options=--x' : '-y') + ' node empty.js')`],
];

test.for(CASES.filter(([, , isAvailable = true]) => isAvailable))('the result lists %s', async ([check, code]) => {
  for (const isSet of [true, false]) {
    const run = await runPrograms(
      { 'main.js': `const isSet = ${isSet}; ${PRELUDE} ${code}`, ...FILES },
      { until: '1s' },
    );
    expect(run.violations).toEqual([]);
    expect(notCheckedIn(run.coverage).map((one) => one.check)).toEqual(isSet ? [check] : []);
  }
});
