/** The same as `engines` in package.json. */
const NODE_MAJOR_MIN = 26;

/**
 * Returns a one-line message if this version of Node is too old to build or run splitbrain, and otherwise null.
 * @returns {string | null}
 */
export function nodeRefusal() {
  if (parseInt(process.versions.node) >= NODE_MAJOR_MIN) return null;
  return `splitbrain needs Node ${NODE_MAJOR_MIN} or newer; this is Node ${process.versions.node}.`;
}
