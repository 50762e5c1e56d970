import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { withSourceLocations } from '../../node/loading/source-locations.js';

const SAYS = 'internal error, please report it';

/** Returns the position of `SAYS` in a file, in the format of a stack frame. */
function placeIn(file: URL): string {
  const lines = readFileSync(file, 'utf8').split('\n');
  const line = lines.findIndex((text) => text.includes(SAYS));
  return `:${line + 1}:${lines[line]!.search(/\S/) + 1}`;
}

it('an internal stack trace names the source file, not the bundle', () => {
  const built = new URL('../../dist/cli/main.js', import.meta.url);
  const source = new URL('../../cli/main.ts', import.meta.url);
  const stack = (place: string): string => `Error: no\n    at report (${place})\n    at node:internal/x:1:2`;
  expect(withSourceLocations(stack(built.href + placeIn(built)))).toBe(stack(fileURLToPath(source) + placeIn(source)));
});

it('a frame without a source map is left unchanged', () => {
  const stack = 'Error: no\n    at file:///nowhere/dist/cli/main.js:3:4';
  expect(withSourceLocations(stack)).toBe(stack);
});
