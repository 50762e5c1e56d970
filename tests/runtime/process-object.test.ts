import { expect, test } from 'vitest';
import { printed, runPrograms } from './programs.js';
import { lacksPackages } from './test-packages.js';
test.skipIf(lacksPackages)('smoke', async () => {
  const run = await runPrograms(
    `for (const m of require('module').builtinModules??[]) ; console.log(process.pid, process.cwd(), require('crypto').randomUUID().length, require('os').hostname(), require('path').resolve('a')); process.stdout.write('x\\n'); require('worker_threads');require('http2');`.replace(
      /^for.*?; /,
      '',
    ),
  );
  expect(run.violations).toEqual([]);
  expect(printed(run)).toEqual(['1001 /data 36 n1 /data/a', 'x']);
});
