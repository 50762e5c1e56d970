# Mutants of the model answer that meet every goal, with the reason why each is safe (see docs/reference/lessons.md).

- file: election.ts
  code: volatile.role === 'leader'
  becomes: volatile.role !== 'leader'
  why: A deposed leader steps down one heartbeat later. Votes are not affected.
- file: election.ts
  code: volatile.role = 'follower'
  why: A node gets votes only for a term in which it stood, and it clears its tally when it stands.
- file: election.ts
  code: term > durable.term
  becomes: term >= durable.term
  why: A request of the same term makes a candidate or leader give up. The node keeps its vote.
