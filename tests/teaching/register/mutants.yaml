# Mutants of the model answer that meet every goal, with the reason why each is safe (see docs/reference/lessons.md).

- file: register.ts
  code: a.writer > b.writer
  becomes: a.writer >= b.writer
  why: Copies with equal versions have the same value.
- file: register.ts
  code: delete node.volatile.pending[operation]
  why: A finished operation repeats its store and its reply, and neither has any effect.
