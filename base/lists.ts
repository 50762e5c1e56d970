// V8 runs `flat`, `flatMap` and `Array.from` in its runtime, item by item. These functions are two to ten times as fast,
// and replace them in code that every run of a campaign uses.

/** Like `lists.flat()`. */
export function flattened<Item>(lists: readonly (readonly Item[])[]): Item[] {
  const items: Item[] = [];
  for (const list of lists) for (const item of list) items.push(item);
  return items;
}

/** Like `Array.from({ length }, (_, index) => itemAt(index))`. */
export function listOf<Item>(length: number, itemAt: (index: number) => Item): Item[] {
  const items: Item[] = [];
  for (let index = 0; index < length; index++) items.push(itemAt(index));
  return items;
}
