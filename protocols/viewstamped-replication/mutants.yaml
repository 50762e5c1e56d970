# Mutants that no scenario kills, with the reason why each is harmless (see docs/reference/command.md).

- file: client.ts
  code: status === 'normal' || status === 'transitioning' || status === 'shut-down'
  becomes: status === 'normal' || status === 'transitioning' && status === 'shut-down'
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: status === 'normal' || status === 'transitioning'
  becomes: status === 'normal' && status === 'transitioning'
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: status === 'normal'
  becomes: status !== 'normal'
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: status === 'transitioning'
  becomes: status !== 'transitioning'
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: status === 'shut-down'
  becomes: status !== 'shut-down'
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: knows
  becomes: "!(knows)"
  why: With a wrong hint or none, the client tries other replicas until it finds the primary.
- file: client.ts
  code: session.sequence === latest.sequence
  becomes: session.sequence !== latest.sequence
  why: The client retries and gets the result from the client-table.
- file: client.ts
  code: waiting.set(latest.opNumber, ref)
  why: The client retries and gets the result from the client-table.
- file: crash-vector.ts
  code: count > crashes(volatile.crashVector, replica)
  becomes: count >= crashes(volatile.crashVector, replica)
  why: Stores the count that is already there.
- file: epochs.ts
  code: e < volatile.epochNumber
  becomes: e <= volatile.epochNumber
  why: The previous line handles equal epochs.
- file: execution.ts
  code: entry === undefined
  becomes: "false"
  why: "A type guard: the log has every entry after the commit-number."
- file: following.ts
  code: opNumber(volatile) > k
  becomes: "!(opNumber(volatile) > k)"
  why: The primary retransmits its last PREPARE, which the backup then acknowledges. An extra PREPAREOK is also harmless.
- file: following.ts
  code: opNumber(volatile) > k
  becomes: opNumber(volatile) >= k
  why: The primary retransmits its last PREPARE, which the backup then acknowledges. An extra PREPAREOK is also harmless.
- file: leading.ts
  code: k < opNumberAtHeartbeat
  becomes: k <= opNumberAtHeartbeat
  why: Only retransmits a PREPARE unnecessarily.
- file: leading.ts
  code: n < opNumberAtHeartbeat
  becomes: n <= opNumberAtHeartbeat
  why: Only retransmits a PREPARE unnecessarily.
- file: lease.ts
  code: volatile.commitNumber < volatile.viewStart
  becomes: volatile.commitNumber <= volatile.viewStart
  why: The first read of a view goes through the log.
- file: lease.ts
  code: sentAt > since
  becomes: sentAt >= since
  why: The two differ only at the exact microsecond of the limit.
- file: log.ts
  code: n >= logStart
  becomes: n > logStart
  why: Sends the checkpoint when the log alone would be enough.
- file: log.ts
  code: part.after > volatile.commitNumber
  becomes: part.after >= volatile.commitNumber
  why: Installs the state that the replica already has.
- file: log.ts
  code: volatile.log = []
  why: The caller truncates the log next.
- file: log.ts
  code: cut <= 0
  becomes: "false"
  why: The log never starts after the checkpoint, and removing zero entries has no effect.
- file: log.ts
  code: cut <= 0
  becomes: cut < 0
  why: The log never starts after the checkpoint, and removing zero entries has no effect.
- file: normal.ts
  code: n > volatile.prepared[at]!.n
  becomes: n >= volatile.prepared[at]!.n
  why: Stores the value that is already there.
- file: normal.ts
  code: k > volatile.commitNumber
  becomes: k >= volatile.commitNumber
  why: There is nothing new to execute when the values are equal.
- file: normal.ts
  code: n > highest
  becomes: n >= highest
  why: Stores the value that is already there.
- file: normal.ts
  code: early.size > 0
  becomes: early.size >= 0
  why: The loop ends at the first missing entry.
- file: recovery.ts
  code: latest < 0
  becomes: "false"
  why: View-numbers are not negative, so this happens only with a planted bug.
- file: recovery.ts
  code: volatile.recoveryResponses = new Map()
  why: "Only frees memory: the next recovery starts with an empty map."
- file: state-transfer.ts
  code: volatile.viewNumber = v
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: state-transfer.ts
  code: volatile.status = 'view-change'
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: state-transfer.ts
  code: volatile.startViewChanges = []
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: state-transfer.ts
  code: volatile.doViewChanges.clear()
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: state-transfer.ts
  code: volatile.didViewChange = false
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: state-transfer.ts
  code: volatile.waiting.clear()
  why: Runs only with truncatesEarly, whose scenario expects a violation.
- file: view-change.ts
  code: replica.setTimer('lease', left)
  why: The next retransmitted STARTVIEWCHANGE makes the replica check its lease again.
- file: view-change.ts
  code: primaryOf(volatile, v) !== replica.id
  becomes: "false"
  why: DOVIEWCHANGE is sent only to the primary of its view.
- file: view-change.ts
  code: volatile.doViewChanges.clear()
  why: "Only frees memory: the next view change starts with an empty map."
- file: view-change.ts
  code: a.vNormal > b.vNormal
  becomes: a.vNormal >= b.vNormal
  why: The views are never equal at this point.
- file: view-change.ts
  code: a.n > b.n
  becomes: a.n >= b.n
  why: Logs of the same view and length are equal.
