# Surviving mutants that break no guarantee, with the reason for each (docs/reference/command.md, Mutation testing).

- file: event-log.ts
  code: log.events.length <= node.options.logLength
  becomes: log.events.length < node.options.logLength
  why: The log is folded one event earlier, and the view shows the same sales.
- file: event-log.ts
  code: after >= folded + events.length
  becomes: "false"
  why: The view gets an empty feed, which changes nothing.
- file: event-log.ts
  code: after >= folded + events.length
  becomes: after > folded + events.length
  why: The view gets an empty feed, which changes nothing.
- file: event-log.ts
  code: after < folded
  becomes: after <= folded
  why: The feed carries a snapshot that the view does not need.
- file: outbox.ts
  code: receiver !== undefined && to !== receiver
  becomes: "false"
  why: Messages to other services are resent too, and each is still processed once.
- file: outbox.ts
  code: receiver !== undefined
  becomes: receiver === undefined
  why: Nothing is sent at the start, and all messages are sent whenever a connection opens.
- file: outbox.ts
  code: left.length < outbox.length
  becomes: left.length <= outbox.length
  why: The outbox is replaced by an identical copy.
- file: orders.ts
  code: node.volatile.waiting.set(usedAt, ref)
  why: The customer gets the reply to its first attempt, or the stored outcome on its next retry.
- file: orders.ts
  code: order === undefined
  becomes: "false"
  why: An order is closed only after all of its replies and compensations have arrived, unless a bug is planted or a disk loses data.
- file: orders.ts
  code: order.payment.answer === 'refused'
  becomes: order.payment.answer !== 'refused'
  why: Only the explanation attached to the mark changes.
