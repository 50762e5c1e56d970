# Surviving mutants that break no guarantee, with the reason for each (docs/reference/command.md, Mutation testing).

- file: anti-entropy.ts
  code: reply && message.ring === ringName(node)
  becomes: "!(reply && message.ring === ringName(node))"
  why: The other node gets these versions when it starts a comparison itself.
- file: anti-entropy.ts
  code: message.ring === ringName(node)
  becomes: message.ring !== ringName(node)
  why: The other node gets these versions when it starts a comparison itself.
- file: anti-entropy.ts
  code: node.volatile.touched = []
  why: Only invariants read this field.
- file: coordinator.ts
  code: "node.volatile.begun = { ref, key, needed, version, context }"
  why: Only invariants read this field.
- file: coordinator.ts
  code: "node.volatile.begun = { ref, key, needed, version: null, context: null }"
  why: Only invariants read this field.
- file: coordinator.ts
  code: "node.volatile.answered = { ref, key, needed, versions: [version] }"
  why: Only invariants read this field.
- file: coordinator.ts
  code: "node.volatile.answered = { ref, key, needed, versions }"
  why: Only invariants read this field.
- file: coordinator.ts
  code: operation === undefined
  becomes: "false"
  why: The timers of an operation are cancelled when it ends.
- file: coordinator.ts
  code: node.cancelTimer('replicas', operation.ref)
  why: The timer fires and finds no operation.
- file: coordinator.ts
  code: node.cancelTimer('request', operation.ref)
  why: The timer fires and finds no operation.
- file: coordinator.ts
  code: operation.answered = true
  why: The client ignores a second reply.
- file: handoff.ts
  code: node.volatile.touched = []
  why: Only invariants read this field.
- file: handoff.ts
  code: "!node.durable.hints.has(from)"
  becomes: "false"
  why: dropHint does nothing for a node without hints.
- file: placement.ts
  code: node.monotonic() < until
  becomes: node.monotonic() <= until
  why: The mutant differs from the original only at the exact microsecond of the time limit.
- file: placement.ts
  code: rings.set(key, ring)
  why: The map is only a cache, and the mutant builds the same ring again.
- file: protocol.ts
  code: suspects.size > 0
  becomes: suspects.size >= 0
  why: The condition only avoids a lookup.
- file: replica.ts
  code: merged === held
  becomes: "false"
  why: The mutant stores the same versions again.
- file: replica.ts
  code: node.volatile.touched = []
  why: Only invariants read this field.
- file: replica.ts
  code: volatile.touched.push(key)
  why: Only invariants read this field.
- file: replica.ts
  code: volatile.touched = []
  why: Only invariants read this field.
- file: replica.ts
  code: copied.length === 0
  becomes: "false"
  why: The mutant sends an empty Copied message.
- file: replica.ts
  code: now - timestamp > options.graceMs * 1_000
  becomes: now - timestamp >= options.graceMs * 1_000
  why: The mutant differs from the original only at the exact microsecond of the time limit.
- file: versions.ts
  code: compareStamps(newer, older) > 0
  becomes: compareStamps(newer, older) >= 0
  why: Versions with different dots never compare equal.
- file: versions.ts
  code: a.actor < b.actor
  becomes: a.actor <= b.actor
  why: The actors are never equal at this point.
- file: versions.ts
  code: others.length === 0
  becomes: "false"
  why: This is a fast path, and the general case gives the same versions.
- file: versions.ts
  code: others.length === 1 && held.length <= 1
  becomes: "false"
  why: This is a fast path, and the general case gives the same versions.
- file: versions.ts
  code: held.length <= 1
  becomes: held.length < 1
  why: This is a fast path, and the general case gives the same versions.
- file: versions.ts
  code: missing.length === 0
  becomes: "false"
  why: The mutant returns a copy of the same versions.
- file: versions.ts
  code: byDot(one, other) < 0
  becomes: byDot(one, other) <= 0
  why: The dots are never equal at this point.
