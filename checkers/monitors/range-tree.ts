/** A segment tree for range maximum queries with point updates. Empty positions hold -Infinity. */
export class MaximumTree {
  private readonly leaves: number;
  private readonly values: Float64Array;

  constructor(size: number, value: (index: number) => number) {
    let leaves = 1;
    while (leaves < size) leaves *= 2;
    this.leaves = leaves;
    this.values = new Float64Array(2 * leaves).fill(-Infinity);
    for (let i = 0; i < size; i++) this.values[leaves + i] = value(i);
    for (let node = leaves - 1; node >= 1; node--) this.values[node] = this.greater(node);
  }

  set(index: number, value: number): void {
    let node = this.leaves + index;
    this.values[node] = value;
    for (node >>>= 1; node >= 1; node >>>= 1) {
      const greater = this.greater(node);
      // If this node is unchanged, so are its ancestors.
      if (greater === this.values[node]) return;
      this.values[node] = greater;
    }
  }

  value(index: number): number {
    return this.values[this.leaves + index] as number;
  }

  /** Returns the maximum in [from, to]. */
  greatest(from: number, to: number): number {
    let best = -Infinity;
    let low = this.leaves + from;
    let high = this.leaves + to + 1;
    for (; low < high; low >>>= 1, high >>>= 1) {
      if ((low & 1) === 1) best = Math.max(best, this.values[low++] as number);
      if ((high & 1) === 1) best = Math.max(best, this.values[--high] as number);
    }
    return best;
  }

  /** Returns the first index in [from, to] whose value exceeds `bound`, or -1 if there is none. */
  firstAbove(from: number, to: number, bound: number): number {
    const { leaves, values } = this;
    let node = leaves + from;
    // Walk up towards the root and visit each subtree to the right of the path, starting with the nearest.
    while (!((values[node] as number) > bound)) {
      while ((node & 1) === 1) node >>>= 1;
      if (node === 0) return -1;
      node++;
    }
    while (node < leaves) {
      node *= 2;
      if (!((values[node] as number) > bound)) node++;
    }
    return node - leaves <= to ? node - leaves : -1;
  }

  private greater(node: number): number {
    return Math.max(this.values[2 * node] as number, this.values[2 * node + 1] as number);
  }
}

/** A segment tree that counts how many intervals cover each position and finds uncovered positions. */
export class CoverTree {
  private readonly leaves: number;
  // For each node, `least` is the minimum count in its range, excluding intervals stored at its ancestors. `whole` is
  // the number of intervals stored at the node, each of which covers its whole range.
  private readonly least: Int32Array;
  private readonly whole: Int32Array;

  constructor(size: number) {
    let leaves = 1;
    while (leaves < size) leaves *= 2;
    this.leaves = leaves;
    this.least = new Int32Array(2 * leaves);
    this.whole = new Int32Array(2 * leaves);
  }

  /** Adds `change` to the count of every position in [from, to]. */
  cover(from: number, to: number, change: 1 | -1): void {
    if (from > to) return;
    const { whole, least } = this;
    let low = this.leaves + from;
    let high = this.leaves + to + 1;
    // Every updated node lies on or next to one of two paths, which lead from the ends of the range up to the root.
    let left = low;
    let right = high - 1;
    for (; low < high; low >>>= 1, high >>>= 1) {
      if ((low & 1) === 1) {
        whole[low] = (whole[low] as number) + change;
        least[low] = (least[low] as number) + change;
        low++;
      }
      if ((high & 1) === 1) {
        high--;
        whole[high] = (whole[high] as number) + change;
        least[high] = (least[high] as number) + change;
      }
    }
    for (left >>>= 1, right >>>= 1; left >= 1; left >>>= 1, right >>>= 1) {
      this.refresh(left);
      if (right !== left) this.refresh(right);
    }
  }

  /** Returns the first uncovered position in [from, to], or -1 if there is none. */
  firstUncovered(from: number, to: number): number {
    const { leaves, whole, least } = this;
    if (from > to) return -1;
    let node = leaves + from;
    // The count contributed by the current node's ancestors.
    let above = 0;
    for (let up = node >>> 1; up >= 1; up >>>= 1) above += whole[up] as number;
    while ((least[node] as number) + above > 0) {
      // Walk up towards the root until there is a subtree to the right, and move to that subtree.
      while ((node & 1) === 1) {
        node >>>= 1;
        above -= whole[node] as number;
      }
      if (node === 0) return -1;
      node++;
    }
    while (node < leaves) {
      above += whole[node] as number;
      node *= 2;
      if ((least[node] as number) + above > 0) node++;
    }
    return node - leaves <= to ? node - leaves : -1;
  }

  private refresh(node: number): void {
    const { whole, least } = this;
    least[node] = Math.min(least[2 * node] as number, least[2 * node + 1] as number) + (whole[node] as number);
  }
}
