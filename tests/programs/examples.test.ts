import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { afterAll, describe, expect, test } from 'vitest';
import { Workplace } from '../host/cli/workplace.js';

const examples = fileURLToPath(new URL('../../examples/programs/', import.meta.url));
const place = new Workplace();
afterAll(() => place.remove());

const isMissing = (name: string): boolean =>
  !existsSync(`${examples}${name}/node_modules`) && process.env['CI'] === undefined;

describe.each([
  { name: 'redlock', file: 'scenario.js', seed: '71', property: 'mutual exclusion', control: 'CHECK_EXPIRY' },
  { name: 'liferaft', file: 'scenario.js', seed: '2', property: 'one leader a term', control: 'DROP_DUPLICATES' },
  { name: 'tinyraft', file: 'scenario.yaml', seed: '62', property: 'Election Safety', control: 'STORE_FIRST' },
  { name: 'yjs', file: 'scenario.yaml', seed: '9', property: 'Convergence', control: 'UPGRADED' },
  {
    name: 'collabs',
    file: 'scenario.yaml',
    seed: '18',
    property: 'no-exceptions',
    control: 'RESEND_MESSAGES',
    checked: 'Convergence',
  },
  { name: 'aedes', file: 'scenario.yaml', seed: '6', property: 'at least once', control: 'DISTINCT_PUBRELS' },
])('the example $name', ({ name, file, seed, property, control, checked = property }) => {
  const fuzz = (...flags: string[]) =>
    place.run(['fuzz', `${examples}${name}/${file}`, '--seed', seed, '--no-shrink', '--workers', '1', ...flags]);

  test.skipIf(isMissing(name))(`violates ${property}, and its control does not`, async () => {
    const failing = await fuzz('--runs', '1');
    expect(failing.stdout).toContain(`violation: ${property}`);
    const passing = await fuzz('--runs', '5', '--set', `options.${control}=true`, '--full');
    expect(passing.stdout).toContain(`checked      ${checked}`);
    expect(passing.status).toBe(0);
  });
});

test.skipIf(isMissing('collabs'))('collabs also throws without the simulator, and its control does not', () => {
  const runNative = (env: NodeJS.ProcessEnv) =>
    spawnSync(process.execPath, [`${examples}collabs/native.js`], { env, encoding: 'utf8' });
  expect(runNative({}).stderr).toContain('Error: Invalid position: unknown senderID');
  expect(runNative({ RESEND_MESSAGES: 'true' }).stdout).toBe('first, second\n');
});
