# Mutants of the model answer that meet every goal of labs 2 to 4, with the reason why each is safe.

- file: linearizable-store.ts
  code: lastIndex(node) + 1
  becomes: lastIndex(node)
  why: A new leader sends one more entry than it needs to.
- file: linearizable-store.ts
  code: volatile.role === 'leader'
  becomes: volatile.role !== 'leader'
  why: Followers answer instead of the leader, with the same results.
- file: linearizable-store.ts
  code: offset(node, applied) >= node.options.snapshotAfter
  why: A snapshot is safe at any time.
- file: linearizable-store.ts
  code: snapshot.index > node.volatile.applied
  becomes: snapshot.index >= node.volatile.applied
  why: A snapshot at the applied index equals the node's own state.
