# Mutants that no scenario kills, with the reason why each is harmless (see docs/reference/command.md).

- file: broadcast.ts
  code: leader === null || !acknowledged
  becomes: "false"
  why: The simulated disk runs one sync at a time, so the sync that covers a proposal after NEWLEADER also covers the epoch.
- file: broadcast.ts
  code: leader === null || !acknowledged
  becomes: leader === null && !acknowledged
  why: The simulated disk runs one sync at a time, so the sync that covers a proposal after NEWLEADER also covers the epoch.
- file: broadcast.ts
  code: learner.heardAt = node.monotonic()
  why: The follower's reply to the next PING updates heardAt anyway.
- file: client.ts
  code: volatile.leader === id
  becomes: volatile.leader !== id
  why: Without a hint, the client tries other nodes until it finds the leader.
- file: delivery.ts
  code: txn === undefined
  becomes: "false"
  why: Callers pass an index within the history.
- file: delivery.ts
  code: volatile.state !== 'leading' || zxid.epoch !== volatile.epoch
  becomes: "false"
  why: No client is waiting on a follower, or on a leader that is delivering its initial history.
- file: delivery.ts
  code: volatile.state !== 'leading' || zxid.epoch !== volatile.epoch
  becomes: volatile.state !== 'leading' && zxid.epoch !== volatile.epoch
  why: No client is waiting on a follower, or on a leader that is delivering its initial history.
- file: delivery.ts
  code: ref === undefined || application.session === 'stale'
  becomes: "false"
  why: Every proposal has a waiting client, and a client ignores a reply to a request that it has abandoned.
- file: delivery.ts
  code: ref === undefined || application.session === 'stale'
  becomes: ref === undefined && application.session === 'stale'
  why: Every proposal has a waiting client, and a client ignores a reply to a request that it has abandoned.
- file: delivery.ts
  code: index - options.snapshotAfter + 1
  becomes: index - options.snapshotAfter
  why: Retains one more transaction from before the snapshot.
- file: delivery.ts
  code: cut <= 0
  becomes: cut < 0
  why: Removing zero transactions has no effect.
- file: discovery.ts
  code: volatile.leader === null
  becomes: "false"
  why: "A type guard: only a node that has a leader gets here."
- file: discovery.ts
  code: volatile.state !== 'leading'
  becomes: "false"
  why: Only a leader has learners and proposals.
- file: discovery.ts
  code: promise
  becomes: "!(promise)"
  why: Only the invariant Promises Rise reads this field.
- file: discovery.ts
  code: "volatile.promise = { epoch: durable.acceptedEpoch, to: volatile.leader }"
  why: Only the invariant Promises Rise reads this field.
- file: discovery.ts
  code: learner.heardAt = node.monotonic()
  why: ACK-LD updates heardAt again before the leader counts this follower.
- file: election.ts
  code: a.peerEpoch > b.peerEpoch
  becomes: a.peerEpoch >= b.peerEpoch
  why: The epochs are never equal at this point.
- file: election.ts
  code: zxids > 0
  becomes: zxids >= 0
  why: The zxids are never equal at this point.
- file: election.ts
  code: state === 'looking' && vote !== null
  becomes: state === 'looking' || vote !== null
  why: The timer runs only while the node is looking and has voted.
- file: liveness.ts
  code: ticksSince(node, volatile.heardAt) > limit
  becomes: ticksSince(node, volatile.heardAt) >= limit
  why: The two differ only at the exact microsecond of the limit.
- file: liveness.ts
  code: ticksSince(node, volatile.since) > options.initLimit
  becomes: ticksSince(node, volatile.since) >= options.initLimit
  why: The two differ only at the exact microsecond of the limit.
- file: liveness.ts
  code: ticksSince(node, heardAt) <= options.syncLimit
  becomes: ticksSince(node, heardAt) < options.syncLimit
  why: The two differ only at the exact microsecond of the limit.
- file: looking.ts
  code: volatile.state !== 'looking' || vote === null
  becomes: "false"
  why: "A type guard: only a node that is looking and has voted gets here."
- file: looking.ts
  code: volatile.state !== 'looking' || vote === null
  becomes: volatile.state !== 'looking' && vote === null
  why: "A type guard: only a node that is looking and has voted gets here."
- file: synchronization.ts
  code: a.currentEpoch > b.currentEpoch
  becomes: a.currentEpoch >= b.currentEpoch
  why: The epochs are never equal at this point.
- file: synchronization.ts
  code: volatile.promised = new Map()
  why: "Only frees memory: the map is not read again before the next election clears it."
- file: synchronization.ts
  code: "learner.ackEpoch = { ...ackEpoch, history: null }"
  why: Only frees memory.
- file: synchronization.ts
  code: snapshot.index > volatile.delivered
  becomes: snapshot.index >= volatile.delivered
  why: Restores the state that the node already has.
- file: synchronization.ts
  code: turns > 0
  becomes: "!(turns > 0)"
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: turns > 0
  becomes: "false"
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: turns > 0
  becomes: turns >= 0
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: turns - 1
  becomes: turns
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: history !== null
  becomes: history === null
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: zxid.epoch === epoch
  becomes: zxid.epoch !== epoch
  why: Runs only with a planted bug.
- file: synchronization.ts
  code: volatile.leader === null
  becomes: "false"
  why: "A type guard: only a node that has a leader gets here."
