/** The property of a program's own test that has failed or panicked, and the name of the invariant. */
export const TESTS_PASS = 'go test';

/** A separate property, so that the shrinker resets the choices of the whole run, as for a failure of safety. */
export const TESTS_END = 'tests-end';

/** True for a line in a file of a program's own tests. */
export function isInTestFile({ file }: { readonly file: string }): boolean {
  return file.endsWith('_test.go');
}

/** True for a line of a test, or of the network and the cluster that a course's lab provides for its tests. */
export function isInTestHarness(line: { readonly file: string }): boolean {
  return isInTestFile(line) || /(^|[\\/])(labrpc|labgob|tester\d*|testutils?)[\\/]/.test(line.file);
}
