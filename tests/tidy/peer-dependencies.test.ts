import semver from 'semver';
import { expect, it } from 'vitest';
import packageJson from '../../package.json' with { type: 'json' };

it.each(Object.entries(packageJson.peerDependencies))(
  'the range of the peer dependency %s has an end, and includes the version that the tests use',
  (name, range) => {
    expect(semver.satisfies('99.0.0', range)).toBe(false);
    expect(semver.subset(packageJson.devDependencies[name as 'vitest'], range)).toBe(true);
  },
);
