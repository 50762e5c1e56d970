import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';

const bin = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url));

/** Starts the command with a faked Node version. */
function startedBy(version: string): [status: number | null, stderr: string] {
  const claim = `Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '${version}' } })`;
  const importing = `data:text/javascript,${encodeURIComponent(claim)}`;
  const { status, stderr } = spawnSync(process.execPath, ['--import', importing, bin, '--version'], {
    encoding: 'utf8',
  });
  return [status, stderr];
}

it.each(['20.20.2', '24.16.0', '25.9.0'])('Node %s is rejected with a one-line message', (version) =>
  expect(startedBy(version)).toEqual([
    2,
    expect.stringMatching(/^splitbrain needs Node 26 or newer; this is Node .*\n$/),
  ]),
);

it.each(['26.0.0', '27.0.0'])('Node %s is accepted', (version) => expect(startedBy(version)).toEqual([0, '']));

it('package.json declares the same versions', () => {
  const { engines } = JSON.parse(readFileSync(new URL('../../../package.json', import.meta.url), 'utf8')) as {
    readonly engines: object;
  };
  expect(engines).toEqual({ node: '>=26' });
});
