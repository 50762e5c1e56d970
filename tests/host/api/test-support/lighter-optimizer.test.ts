import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';

const urlOf = (path: string): string => new URL(`../../../../${path}`, import.meta.url).href;

/** V8's tag for cached code is a hash of the flags that differ from their defaults. */
const PROGRAM = `
  import { cachedDataVersionTag } from 'node:v8';
  import { withLighterOptimizer } from ${JSON.stringify(urlOf('host/api/test-support/lighter-optimizer.ts'))};
  const before = cachedDataVersionTag();
  const isChanged = () => cachedDataVersionTag() !== before;
  const seen = {};
  await withLighterOptimizer(async () => {
    await withLighterOptimizer(async () => {});
    seen.afterInnerSearch = isChanged();
    throw new Error('a seed has failed');
  }).catch(() => (seen.afterFailure = isChanged()));
  console.log(JSON.stringify(seen));`;

function changedFlagsWith(...flags: string[]): unknown {
  const words = [...flags, '--import', urlOf('tools/register-typescript.js'), '--input-type=module', '-e', PROGRAM];
  return JSON.parse(execFileSync(process.execPath, words, { encoding: 'utf8' }));
}

it("on Node 20, changes V8's flags until the last search ends, and then restores their defaults", () => {
  const isNode20 = parseInt(process.versions.node) === 20;
  expect(changedFlagsWith()).toEqual({ afterInnerSearch: isNode20, afterFailure: false });
});

it("leaves a user's own flag alone", () => {
  const seen = changedFlagsWith('--max_inlined_bytecode_size_cumulative=500');
  expect(seen).toEqual({ afterInnerSearch: false, afterFailure: false });
});
