import { expect, it } from 'vitest';
import { resolveFragment } from '../../visualizer/source/address.js';

it.each([
  ['', '', null, ''],
  ['', '#catalogue', null, '#catalogue'],
  ['', '', 'mine.md', '#lesson=mine.md'],
  ['', '#lesson=cap&step=2', 'mine.md', '#lesson=cap&step=2'],
  ['?embed=1&step=3', '', 'mine.md', '#embed=1&step=3&lesson=mine.md'],
  ['?lesson=cap&embed=1&step=3', '', null, '#lesson=cap&embed=1&step=3'],
  // The user has moved to another step since opening the link.
  ['?lesson=cap&embed=1&step=3', '#lesson=cap&step=4', null, '#lesson=cap&embed=1&step=4'],
])('query %j and fragment %j with embedded lesson %j resolve to %j', (search, hash, own, asked) => {
  expect(resolveFragment(search, hash, own)).toBe(asked);
});
