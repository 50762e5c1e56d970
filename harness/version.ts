/** The package version. A test checks that it matches package.json. */
export const VERSION = '3.0.0';
