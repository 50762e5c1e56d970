# Mutants of the model answer that meet every goal, with the reason why each is safe.

- file: exactly-once.ts
  code: node.reply(ref, result)
  why: The client's retry gets the stored result.
