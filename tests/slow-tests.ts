/** The test files that `npm run test:full` runs and `npm test` leaves out. */
export const SLOW_TESTS: readonly string[] = ['tests/browser/**/*.test.ts'];
