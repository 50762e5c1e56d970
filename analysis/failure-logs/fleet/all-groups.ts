/**
 * Lists every way to choose some of the items.
 *
 * @param isOrdered true to list each order of the chosen items too
 * @returns undefined if there are more than `max` ways
 */
export function allGroups<Item>(
  items: readonly Item[],
  size: number,
  isOrdered: boolean,
  max: number,
): Item[][] | undefined {
  let ways = 1;
  for (let chosen = 0; chosen < size; chosen++) ways = (ways * (items.length - chosen)) / (isOrdered ? 1 : chosen + 1);
  return ways > max ? undefined : groupsOf(items, size, isOrdered);
}

function groupsOf<Item>(items: readonly Item[], size: number, isOrdered: boolean): Item[][] {
  if (size === 1) return items.map((item) => [item]);
  if (items.length < size) return [];
  return items.flatMap((first, index) => {
    const others = isOrdered ? items.toSpliced(index, 1) : items.slice(index + 1);
    return groupsOf(others, size - 1, isOrdered).map((rest) => [first, ...rest]);
  });
}
