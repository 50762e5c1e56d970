import { expect, it } from 'vitest';
import { compile } from './compile.js';

it('event, node, client and pending-event indexes are distinct types', () => {
  const path = 'engine/kernel/mixed-up.ts';
  const lines = [
    `import type { ClientIndex, Endpoint, EventId, PendingIndex } from './numbers.js';`,
    `declare const node: Endpoint, event: EventId, client: ClientIndex, place: PendingIndex;`,
    `declare function record(node: Endpoint, cause: EventId): EventId;`,
    `export const fine = [record(node, event), record(3, 4), record(node, record(node, 0))];`,
    `export const mixed = [`,
    `  record(event, node),`,
    `  record(client, event),`,
    `  record(node, place),`,
    `];`,
  ];
  const found = compile(new Map([[path, lines.join('\n')]]), { types: [] }).get(path)!;
  expect([...new Set(found.map(({ line }) => line))]).toEqual([6, 7, 8]);
});
