import { afterAll, expect, it } from 'vitest';
import { NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const REASON = 'it is disabled, because options.synchronization is not zookeeper';
const BUG = ['--bug', 'keeps-uncommitted'];

async function outputOf(...args: string[]): Promise<string> {
  const { stdout, stderr } = await place.run(args);
  return `${stdout}${stderr}`.replaceAll(/\s+/g, ' ');
}

it.each([
  ['run', 'zab/bug-kept-uncommitted', '--set', 'options.synchronization=paper'],
  ['fuzz', 'zab/generic', ...BUG, '--runs', '2'],
  ['explore', 'zab/generic', ...BUG, '--states', '200'],
])('%s says that an option disables the planted bug', async (...args) => {
  expect(await outputOf(...args)).toContain(REASON);
});

it('no other note says that the bug is enabled', async () => {
  const output = await outputOf('run', 'zab/bug-kept-uncommitted', '--set', 'options.synchronization=paper');
  expect(output).toContain('use --bug none');
  expect(output).not.toContain('enables');
});

it('a script says so too', async () => {
  place.write('zab.txt', 'protocol: zab\nbug: keeps-uncommitted\n\nshow n1.role\n    n1 role: looking\n');
  expect(await outputOf('script', 'zab.txt')).toContain(REASON);
});

it('a campaign does not say so if some of its seeds enable the bug', NIGHTLY, async () => {
  const varied = ['--set', 'swarm.options=true'];
  expect(await outputOf('fuzz', 'zab/generic', ...BUG, ...varied, '--runs', '1', '--json')).not.toContain(REASON);
});
