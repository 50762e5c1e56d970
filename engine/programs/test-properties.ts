/** The property of a program's own test that has failed or panicked, and the name of the invariant. */
export const TESTS_PASS = 'go test';

/** A separate property, so that the shrinker resets the choices of the whole run, as for a failure of safety. */
export const TESTS_END = 'tests-end';

/** True for a line of a Go test, or of the network and the cluster that a course's lab provides for its tests. */
export function isInTestHarness({ file }: { readonly file: string }): boolean {
  return /_test\.go$|(^|[\\/])(labrpc|labgob|tester\d*|testutils?)[\\/]/.test(file);
}
