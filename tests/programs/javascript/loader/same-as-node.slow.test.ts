import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { COMMONJS_FIXTURES } from './commonjs-fixtures.js';
import { ES_MODULE_FIXTURES } from './es-module-fixtures.js';
import { HOOK_FIXTURES } from './hook-fixtures.js';
import { runBothWays } from './same-as-node.js';

const INSTALLED = `-> ${fileURLToPath(new URL('../../../../node_modules', import.meta.url))}`;

const PACKAGE_FIXTURES = {
  'installed packages': {
    'main.mjs': `
      import { z } from 'zod';
      import YAML, { parse } from 'yaml';
      import { produce } from 'immer';
      import { marked } from 'marked';
      import { h } from 'preact';
      import * as fc from 'fast-check';
      log(z.object({ a: z.number() }).safeParse({ a: 'x' }).error.issues, Object.keys(z).length);
      log(parse('a: [1]'), YAML.stringify({ b: 2 }), produce({ n: 1 }, (draft) => void draft.n++));
      log(marked('# a *b*'), h('p', { id: 1 }).props, await fc.sample(fc.array(fc.nat()), { seed: 1, numRuns: 2 }));`,
    node_modules: INSTALLED,
  },
};

test.each([
  ['CommonJS modules', COMMONJS_FIXTURES],
  ['ES modules', ES_MODULE_FIXTURES],
  ['module hooks', HOOK_FIXTURES],
  ['ESM-only and dual packages', PACKAGE_FIXTURES],
])('%s behave as in Node', async (_, fixtures) => {
  const { real, simulated } = await runBothWays(fixtures);
  const broken = Object.entries(real).filter(([, lines]) => lines.length === 0 || lines.at(-1)!.startsWith('failed:'));
  expect(broken).toEqual([]);
  for (const name of Object.keys(fixtures)) expect.soft(simulated[name], name).toEqual(real[name]);
});
