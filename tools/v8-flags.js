/**
 * Tests and build tools run much code briefly, so V8's slowest compiler would optimize many functions that are about to
 * be left. Node rejects V8 flags that it does not know, so the flag is limited to the version on which it was measured.
 */
export const V8_FLAGS = parseInt(process.versions.node) === 24 ? ['--invocation-count-for-turbofan=30000'] : [];
