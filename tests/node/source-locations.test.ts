import { readFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { withSourcePlaces } from '../../node/loading/source-locations.js';

const SAYS = 'a bug of ours, please report it';

/** Where a file says this, as a stack tells a place. */
function placeIn(file: URL): string {
  const lines = readFileSync(file, 'utf8').split('\n');
  const line = lines.findIndex((text) => text.includes(SAYS));
  return `:${line + 1}:${lines[line]!.search(/\S/) + 1}`;
}

it('a stack of ours names the source, not the bundle', () => {
  const built = new URL('../../dist/cli/main.js', import.meta.url);
  const source = new URL('../../cli/main.ts', import.meta.url);
  const stack = (place: string): string => `Error: no\n    at report (${place})\n    at node:internal/x:1:2`;
  expect(withSourcePlaces(stack(built.href + placeIn(built)))).toBe(stack(fileURLToPath(source) + placeIn(source)));
});

it('a place without a map stays as it is', () => {
  const stack = 'Error: no\n    at file:///nowhere/dist/cli/main.js:3:4';
  expect(withSourcePlaces(stack)).toBe(stack);
});
