/** The package version. A test checks that it matches package.json. */
export const VERSION = '2.0.0';
