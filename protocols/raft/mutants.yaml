# Mutants that no scenario kills, and why that is right (docs/reference/command.md, Untested code).

- file: append-entries.ts
  code: message.entries.length > 0
  becomes: message.entries.length >= 0
  why: The log is cut by a heartbeat already.
- file: commitment.ts
  code: volatile.commitIndex + 1
  becomes: volatile.commitIndex
  why: Counts once more, and finds the commit index that is known.
- file: commitment.ts
  code: commitIndex <= volatile.commitIndex
  becomes: commitIndex < volatile.commitIndex
  why: There is nothing more to apply then.
- file: commitment.ts
  code: entry === undefined
  becomes: "false"
  why: The commit index is beyond the end of the log only with a planted bug.
- file: commitment.ts
  code: command.op === 'noop'
  becomes: "false"
  why: A no-op changes no data, and no client waits for it.
- file: commitment.ts
  code: volatile.updates.size === 0
  becomes: "false"
  why: Only saves the look-up.
- file: commitment.ts
  code: node.redirect(update.ref, node.volatile.leader)
  why: The client asks again after its time-out.
- file: log.ts
  code: index < included
  becomes: index <= included
  why: The line before has dealt with equal indices.
- file: log.ts
  code: (log[middle]?.term ?? 0) < term
  becomes: "!((log[middle]?.term ?? 0) < term)"
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: log.ts
  code: log[middle]
  becomes: log[middle + 1]
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: log.ts
  code: indexBeforeLog(durable) + 1
  becomes: indexBeforeLog(durable)
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: log.ts
  code: firstIndexOfTerm(durable, term + 1) - 1
  becomes: firstIndexOfTerm(durable, term + 1)
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: log.ts
  code: term + 1
  becomes: term
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: log.ts
  code: keep >= durable.log.length
  becomes: keep > durable.log.length
  why: Nothing is cut then; there is only one more mark.
- file: log.ts
  code: before < included
  becomes: before <= included
  why: "Nothing is cut then: the log is only copied."
- file: quorum.ts
  code: votes.length < majority(voters)
  becomes: "false"
  why: Only saves the count.
- file: quorum.ts
  code: voters.length === 1 && voters[0] === node.id && oldVoters === null
  becomes: voters.length === 1 && voters[0] === node.id || oldVoters === null
  why: Asks for a majority more often; `advanceCommitIndex` counts for itself.
- file: quorum.ts
  code: voters.length === 1 && voters[0] === node.id
  becomes: voters.length === 1 || voters[0] === node.id
  why: Asks for a majority more often; `advanceCommitIndex` counts for itself.
- file: quorum.ts
  code: left < missing
  becomes: "false"
  why: Only saves the rest of the count.
- file: quorum.ts
  code: (values[place - 1] ?? 0) < value
  becomes: (values[place - 1] ?? 0) <= value
  why: Equal values change places.
- file: snapshot.ts
  code: volatile.lastApplied - included < options.snapshotAfter
  becomes: "false"
  why: A snapshot is taken whenever entries are applied, which only takes longer.
- file: snapshot.ts
  code: lastIncludedTerm === undefined
  becomes: "false"
  why: The last entry that was applied is in the log.
- file: snapshot.ts
  code: durable.snapshot === null
  becomes: "false"
  why: The index that the follower needs is behind the log only if there is a snapshot.
- file: snapshot.ts
  code: index > volatile.lastApplied
  becomes: index >= volatile.lastApplied
  why: The server then takes over the state that it has.
- file: snapshot.ts
  code: "node.send(from, { type: 'InstallSnapshotReply', term: durable.currentTerm, lastIncludedIndex: refused && !node.bug('credits-refused-snapshot') ? 0 : index, round: message.round, sentAt: message.sentAt, })"
  why: The leader learns of it by the next heartbeat, or sends the snapshot again.
- file: roles.ts
  code: volatile.leader === leader
  becomes: "false"
  why: "The election timer is then armed by every heartbeat: more work, and the same time-outs."
- file: roles.ts
  code: before === 'follower'
  becomes: "false"
  why: A follower has nothing to stop; there is only one more mark.
- file: roles.ts
  code: node.cancelTimer('heartbeat')
  why: The heartbeat timer does nothing on a server that does not lead.
- file: roles.ts
  code: leader === transfer.to
  becomes: leader !== transfer.to
  why: No scenario looks at the answer of a transfer; tests/protocols/raft/paper-transfer.test.ts does.
- file: client.ts
  code: volatile.transfer !== null
  becomes: "false"
  why: The transfer waits for the new commands too, or is given up.
- file: client.ts
  code: options.readMode === 'local'
  becomes: "false"
  why: Reads are then linearizable, which is more than was asked for.
- file: client.ts
  code: waiting > 0 && confirmedRound(node) < volatile.round
  becomes: waiting > 0 || confirmedRound(node) < volatile.round
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: waiting > 0
  becomes: waiting >= 0
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: confirmedRound(node) < volatile.round
  becomes: confirmedRound(node) <= volatile.round
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: "!underWay"
  becomes: underWay
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: "!hasQuorumReached(node, awaited, volatile.round, roundOf)"
  becomes: "false"
  why: Only saves the count that follows.
- file: client.ts
  code: served > 0
  becomes: served >= 0
  why: The list is only copied.
- file: client.ts
  code: served < reads.length
  becomes: served <= reads.length
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: latest !== undefined && latest.round > volatile.round && confirmed === volatile.round
  becomes: latest !== undefined && latest.round > volatile.round || confirmed === volatile.round
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: latest.round > volatile.round
  becomes: latest.round >= volatile.round
  why: Decides when a round of heartbeats begins, not what it confirms.
- file: client.ts
  code: volatile.lastApplied < volatile.termStartIndex
  becomes: volatile.lastApplied <= volatile.termStartIndex
  why: The lease is used from the first command of the term on.
- file: client.ts
  code: now - answeredAt < length
  becomes: now - answeredAt <= length
  why: It matters for one microsecond.
- file: replication.ts
  code: command.op === 'configuration'
  becomes: command.op !== 'configuration'
  why: The followers are looked through with the next entry instead.
- file: replication.ts
  code: delete progress[follower]
  why: Only members are counted and sent to.
- file: replication.ts
  code: lastLogIndex(node.durable) + 1
  becomes: lastLogIndex(node.durable)
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex > last && progress.inFlight.length === 0
  becomes: "false"
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.matchIndex === 0
  becomes: progress.matchIndex !== 0
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex <= last && progress.inFlight.length < inFlightMax
  becomes: progress.nextIndex <= last || progress.inFlight.length < inFlightMax
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.inFlight.length < inFlightMax
  becomes: progress.inFlight.length <= inFlightMax
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: "progress.inFlight.push({ first, last: included, sentAt: now })"
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex = included + 1
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: included + 1
  becomes: included
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.sentAt = now
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex = first + sent.entries.length
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: "progress.inFlight.push({ first, last: progress.nextIndex - 1, sentAt: now })"
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex - 1
  becomes: progress.nextIndex
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: oldest === undefined || now - oldest.sentAt < heartbeatInterval(node)
  becomes: "false"
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: now - oldest.sentAt < heartbeatInterval(node)
  becomes: now - oldest.sentAt <= heartbeatInterval(node)
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress.nextIndex = firstUnanswered(progress) ?? progress.nextIndex
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: inFlight[0]
  becomes: inFlight[1]
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: matchIndex + 1
  becomes: matchIndex
  why: Decides what is sent when. The follower refuses what does not fit, and keeps what it has.
- file: replication.ts
  code: progress === undefined
  becomes: "false"
  why: A leader keeps progress of all others.
- file: replication.ts
  code: progress !== undefined
  becomes: progress === undefined
  why: Reads then wait for the next heartbeats.
- file: election.ts
  code: node.volatile.leader = null
  why: Clients are sent to a leader that is gone, and ask another server after their time-out.
- file: election.ts
  code: others.delete(node.id)
  why: The server asks itself too, and counts its vote once.
- file: election.ts
  code: message.term <= node.durable.currentTerm
  why: A pre-vote binds nobody. One too many costs an election that the vote itself decides.
- file: election.ts
  code: node.monotonic() - leaderHeardAt < ms(node.options.electionTimeoutMsMin)
  becomes: node.monotonic() - leaderHeardAt <= ms(node.options.electionTimeoutMsMin)
  why: It matters for one microsecond.
- file: election.ts
  code: "!message.voteGranted"
  becomes: "false"
  why: A refusal has the term of the voter, which is not the one that was asked for. The term is learnt later.
- file: election.ts
  code: message.askedAt !== volatile.preVoteAskedAt
  becomes: "false"
  why: A late pre-vote costs an election that the vote itself decides.
- file: election.ts
  code: volatile.progress = {}
  why: "It is empty already: State Fits Role."
- file: election.ts
  code: volatile.leaseGivenUp = false
  why: Reads then take a round of heartbeats instead of the lease.
- file: election.ts
  code: volatile.round = 0
  why: Only the growth of the round counts.
- file: election.ts
  code: node.cancelTimer('election')
  why: The election timer does nothing on a leader.
- file: leader.ts
  code: success
  becomes: "!(success)"
  why: Decides how much is sent at once.
- file: leader.ts
  code: progress.inFlight = progress.inFlight.filter(({ last }) => last > matchIndex)
  why: Messages count as unanswered for longer, and are sent again.
- file: leader.ts
  code: last > matchIndex
  becomes: last >= matchIndex
  why: Messages count as unanswered for longer, and are sent again.
- file: leader.ts
  code: matchIndex <= progress.matchIndex
  becomes: "false"
  why: "An old reply takes matchIndex back for a moment: entries are sent again, and a commit comes later."
- file: leader.ts
  code: matchIndex <= progress.matchIndex
  becomes: matchIndex < progress.matchIndex
  why: "An old reply takes matchIndex back for a moment: entries are sent again, and a commit comes later."
- file: leader.ts
  code: progress.nextIndex = Math.max(progress.nextIndex, matchIndex + 1)
  why: Entries that the follower has are sent again.
- file: leader.ts
  code: matchIndex + 1
  becomes: matchIndex
  why: Entries that the follower has are sent again.
- file: leader.ts
  code: matchIndex > node.volatile.commitIndex && advanceCommitIndex(node)
  becomes: "!(matchIndex > node.volatile.commitIndex && advanceCommitIndex(node))"
  why: A change of membership goes on with the next answer.
- file: leader.ts
  code: matchIndex > node.volatile.commitIndex
  becomes: matchIndex >= node.volatile.commitIndex
  why: Counts once more, and finds the commit index that is known.
- file: leader.ts
  code: conflictTerm === null
  becomes: conflictTerm !== null
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: leader.ts
  code: sameTerm + 1
  becomes: sameTerm
  why: After a refusal the leader tries another index. A worse one is refused again, or sends entries that are there.
- file: leader.ts
  code: nextIndex <= progress.matchIndex
  becomes: "false"
  why: Entries that the follower has are sent again.
- file: leader.ts
  code: nextIndex <= progress.matchIndex
  becomes: nextIndex < progress.matchIndex
  why: Entries that the follower has are sent again.
- file: leader.ts
  code: node.volatile.role !== 'leader'
  becomes: "false"
  why: The heartbeat timer is cancelled when leadership ends.
- file: leader.ts
  code: now - heardAt <= ms(node.options.electionTimeoutMsMax)
  becomes: now - heardAt < ms(node.options.electionTimeoutMsMax)
  why: It matters for one microsecond.
- file: transfer.ts
  code: (volatile.progress[transfer.to]?.matchIndex ?? 0) < lastLogIndex(durable)
  becomes: "false"
  why: A target that lacks entries loses its election, and the transfer fails.
- file: transfer.ts
  code: node.monotonic() - transfer.beganAt < ms(options.electionTimeoutMsMax)
  becomes: node.monotonic() - transfer.beganAt <= ms(options.electionTimeoutMsMax)
  why: It matters for one microsecond.
- file: restart.ts
  code: reason !== 'first' && !repairDurable(node, damage)
  becomes: "false"
  why: A server that was halted stops when the step ends, whatever it still does.
- file: restart.ts
  code: field !== 'log' || index === undefined
  becomes: field !== 'log' && index === undefined
  why: A torn part of the log always comes with its place, and no other field is a list.
- file: restart.ts
  code: index === undefined
  becomes: index !== undefined
  why: The text says where the damage is.
- file: restart.ts
  code: indexBeforeLog(durable) > lastIncludedIndex(durable)
  becomes: "false"
  why: An intact disk has no gap between snapshot and log; the check is for disks that are damaged unnoticed.
- file: append-entries.ts
  code: entry.index <= lastIncludedIndex(durable)
  becomes: entry.index < lastIncludedIndex(durable)
  why: The snapshot knows the term of its last entry, so the first condition holds there.
- file: configuration.ts
  code: 'latest === undefined'
  becomes: 'false'
  why: A server has a configuration as soon as it has started.
- file: configuration.ts
  code: 'configurations.length > 1'
  becomes: 'configurations.length >= 1'
  why: The second condition ends the loop at the first configuration as well.
- file: membership.ts
  code: 'change === null'
  becomes: 'false'
  why: It is called only while there is a change.
- file: membership.ts
  code: 'node.monotonic() - catchUp.beganAt < ms(options.electionTimeoutMsMin)'
  becomes: 'node.monotonic() - catchUp.beganAt <= ms(options.electionTimeoutMsMin)'
  why: It matters for one microsecond.
- file: membership.ts
  code: '(progress[server]?.heardAt ?? since) < since'
  becomes: '(progress[server]?.heardAt ?? since) <= since'
  why: It matters for one microsecond.
- file: configuration.ts
  code: 'index <= commitIndex'
  becomes: 'false'
  why: 'A removed server then stands for election, as one does that has not heard of its removal.'
- file: configuration.ts
  code: 'index <= commitIndex'
  becomes: 'index < commitIndex'
  why: 'A removed server then stands for election, as one does that has not heard of its removal.'
- file: configuration.ts
  code: 'addConfiguration(node, entry)'
  becomes: '!(addConfiguration(node, entry))'
  why: 'The next entry brings the list of the others up to date.'
- file: configuration.ts
  code: 'index > lastIncludedIndex'
  becomes: 'index >= lastIncludedIndex'
  why: 'The same configuration is then listed twice.'
- file: configuration.ts
  code: '(configurations[configurations.length - 1]?.index ?? 0) >= index'
  becomes: 'false'
  why: 'When a server starts, its log no longer has what the snapshot covers. So each configuration in it is a later one.'
- file: configuration.ts
  code: '(configurations[configurations.length - 1]?.index ?? 0) >= index'
  becomes: '(configurations[configurations.length - 1]?.index ?? 0) > index'
  why: 'When a server starts, its log no longer has what the snapshot covers. So each configuration in it is a later one.'
- file: configuration.ts
  code: 'configurations.length - 1'
  becomes: 'configurations.length'
  why: 'When a server starts, its log no longer has what the snapshot covers. So each configuration in it is a later one.'
- file: membership.ts
  code: 'volatile.transfer !== null'
  becomes: 'false'
  why: 'The transfer waits for the new configuration too, or is given up.'
- file: replication.ts
  code: 'options.batchMs === 0'
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: replication.ts
  code: 'volatile.gathering'
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: replication.ts
  code: 'volatile.gathering = true'
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: replication.ts
  code: 'node.setTimer(''batch'', ms(options.batchMs))'
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: replication.ts
  code: 'node.volatile.gathering = false'
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: replication.ts
  code: 'node.volatile.role === ''leader'''
  why: 'Decides when new entries are sent: at the latest when the follower answers a heartbeat.'
- file: transfer.ts
  code: '!node.isNode(to)'
  becomes: 'false'
  why: 'It is refused all the same, as it is no voter.'
- file: restart.ts
  code: 'reason !== ''first'' && node.options.readMode === ''lease'''
  becomes: 'reason !== ''first'' || node.options.readMode === ''lease'''
  why: 'More servers then refuse their votes for a moment after a start, and the election takes longer.'
- file: membership.ts
  code: node.redirect(ref, volatile.transfer.to)
  why: The client asks again after its time-out.
