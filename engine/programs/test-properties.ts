/** The property of a program's own test that has failed or panicked, and the name of the invariant. */
export const TESTS_PASS = 'go test';

/** A separate property, so that the shrinker resets the choices of the whole run, as for a failure of safety. */
export const TESTS_END = 'tests-end';
