import { expect, it } from 'vitest';
import { clipped, columnsOf } from '../../base/terminal-width.js';

it('counts the signs of reports as one column each, and colour codes as none', () => {
  expect(columnsOf('\u001b[31m✓✗→…·×│█—\u001b[39m')).toBe(9);
});

it.each([
  ['東京都', 5, '東京'],
  ['a🙈b', 2, 'a'],
  ['short', 5, 'short'],
  ['longer', 5, 'longe'],
])('clips %s to %i columns, between characters', (text, columns, start) => expect(clipped(text, columns)).toBe(start));
