/** The names of the nodes: those that are given, or `n1`, `n2`, … for a number. */
export function nodeNames(nodes: number | readonly string[]): readonly string[] {
  return typeof nodes === 'number' ? Array.from({ length: nodes }, (_, i) => `n${i + 1}`) : nodes;
}
