import { readFileSync } from 'node:fs';
import { afterAll, expect, it } from 'vitest';
import { byTier, NIGHTLY } from '../../optional.js';
import { Workplace } from './workplace.js';

const place = new Workplace();
afterAll(() => place.remove());

const [, example] = /```yaml\n([^`]+)```/.exec(readFileSync('docs/reference/membership.md', 'utf8'));
const file = place.write('members.yaml', example);

it("the manual's example counts the changes that took effect", async () => {
  const { stdout, status } = await place.run(['fuzz', file, '--runs', byTier('3', '10')]);
  expect(stdout).toMatch(/membership +\d+ changes took effect/);
  expect(stdout).not.toContain('addServer');
  expect(status).toBe(0);
});

it('the key steps show the requests, and the voters of each node', NIGHTLY, async () => {
  const { stdout, status, stderr } = await place.run(['fuzz', file, '--bug', 'changes-before-own-commit']);
  expect(stdout, stderr).toContain('violation: Quorum Overlap');
  expect(stdout).toMatch(/ask n\d to remove n\d \(removeServer\)/);
  expect(stdout).toMatch(/c1 → n\d +removeServer/);
  expect(stdout).toMatch(/in the end, n\d.* the voters \{/);
  expect(status).toBe(1);
});
