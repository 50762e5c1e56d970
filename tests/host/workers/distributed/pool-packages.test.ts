import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { loadPoolPackages } from '../../../../host/workers/distributed/pool-packages.js';
import packageJson from '../../../../package.json' with { type: 'json' };
import { folderWith } from '../../../programs/programs.js';

/** Loads the pool's packages in a project with these versions. Each package exports its version. */
function loadAmong(versions: Record<string, string>): unknown {
  const files = Object.entries(versions).flatMap(([name, version]) => [
    [`node_modules/${name}/package.json`, JSON.stringify({ version })] as const,
    [`node_modules/${name}/index.js`, `module.exports = '${version}';`] as const,
  ]);
  return loadPoolPackages(createRequire(join(folderWith(Object.fromEntries(files)), 'main.js')));
}

it("uses the project's packages if they are suitable, and otherwise their aliases", () => {
  expect(loadAmong({ bullmq: '6.10.0', ioredis: '5.4.1' })).toEqual(['6.10.0', '5.4.1']);
  expect(loadAmong({ bullmq: '5.58.0', 'splitbrain-bullmq': '6.9.0', ioredis: '6.0.0' })).toEqual(['6.9.0', '6.0.0']);
});

it.each(['5.58.0', '6.1.2', '7.0.0'])('says what to install, without replacing bullmq %s', (bullmq) => {
  expect(() => loadAmong({ bullmq })).toThrow(
    expect.objectContaining({
      message: `running on several machines needs bullmq 6.9 to 6.x (you have ${bullmq}) and ioredis 5.4 to 6.x (not installed)`,
      hint: 'run npm install splitbrain-bullmq@npm:bullmq@6 ioredis@6',
    }),
  );
});

it('has no peer dependency on them, because npm would refuse to install beside an application with other versions', () => {
  expect(Object.keys(packageJson.peerDependencies)).not.toContain('bullmq');
  expect(Object.keys(packageJson.peerDependencies)).not.toContain('ioredis');
});
