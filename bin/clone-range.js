// A clone needs a narrower range of Node than the installed package, because of its build and test tools. For example,
// on Node 22.11, npm silently skips the bundler's binary.

/** The versions that all packages in package-lock.json support. tests/tidy/clone-range.test.ts keeps it so. */
export const CLONE_RANGE = '^20.19 || ^22.12 || >=24';

/**
 * Returns a one-line message if a clone cannot be built with a version of Node, and otherwise null.
 * @param {string} version
 * @returns {string | null}
 */
export function cloneRefusal(version) {
  const [major = 0, minor = 0] = version.split('.').map(Number);
  const isSupported = (major === 20 && minor >= 19) || (major === 22 && minor >= 12) || major >= 24;
  if (isSupported) return null;
  return `building splitbrain needs Node ${CLONE_RANGE}, but this is Node ${version}: switch versions, then install again.`;
}
