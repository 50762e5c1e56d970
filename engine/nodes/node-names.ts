/** Returns the list of node names unchanged, or generates `n1`, `n2`, … if `nodes` is a count. */
export function nodeNames(nodes: number | readonly string[]): readonly string[] {
  return typeof nodes === 'number' ? Array.from({ length: nodes }, (_, i) => `n${i + 1}`) : nodes;
}
