# Mutants of the model answer that meet every goal, with the reason why each is safe (see docs/reference/lessons.md).

- file: two-phase-commit.ts
  code: delete node.durable.waiting[id]
  why: The participant keeps inquiring, and always gets the same outcome.
- file: two-phase-commit.ts
  code: "node.broadcast({ type: 'Decision', id, outcome })"
  why: Participants that voted yes learn the outcome by inquiring.
- file: two-phase-commit.ts
  code: node.reply(ref, null)
  why: The reply says nothing about the outcome, and the task does not require it.
- file: two-phase-commit.ts
  code: id in node.durable.outcomes
  becomes: 'false'
  why: The participant repeats its vote, which the coordinator ignores because it has decided.
- file: two-phase-commit.ts
  code: open.ticks > 2
  becomes: open.ticks >= 2
  why: The coordinator may abort an undecided transaction at any time.
