/** Node rejects V8 flags that it does not know, so each flag is limited to the version on which it was measured. */
const FLAGS_BY_VERSION = new Map([
  [20, ['--interrupt-budget=1500000']],
  [24, ['--invocation-count-for-turbofan=30000']],
]);

/**
 * Flags that delay V8's slowest compiler. Tests and build tools run much code briefly, so by default it would optimize
 * many functions that are about to be left.
 */
export const V8_FLAGS = FLAGS_BY_VERSION.get(parseInt(process.versions.node)) ?? [];
