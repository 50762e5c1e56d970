# Surviving mutants that break no guarantee, with the reason for each (docs/reference/command.md, Mutation testing).

- file: broker.ts
  code: "partition < options.partitions"
  becomes: "partition <= options.partitions"
  why: The extra replica that the mutant creates is never assigned a role.
- file: broker.ts
  code: "version <= volatile.known"
  becomes: "version < volatile.known"
  why: The per-partition version check discards the duplicate metadata.
- file: broker.ts
  code: "volatile.known = version"
  why: The controller resends its metadata, and the per-partition version check discards it.
- file: broker.ts
  code: "replica.progress = new Map()"
  why: Only a leader reads the map, and `lead` overwrites every entry.
- file: consumer.ts
  code: "node.send(controllerOf(node), { type: 'Join' })"
  why: The heartbeat timer sends Join again.
- file: consumer.ts
  code: "records.length >= recordsPerPollMax"
  becomes: "records.length > recordsPerPollMax"
  why: The consumer holds at most one more record.
- file: consumer.ts
  code: "consumer.assigned.delete(partition)"
  why: There is no order between partitions.
- file: controller.ts
  code: "now !== before"
  becomes: "now === before"
  why: Any heartbeat that changes nothing then sends the metadata to all brokers.
- file: controller.ts
  code: "heardAt < since"
  becomes: "heardAt <= since"
  why: The mutant only shifts the time limit by one microsecond.
- file: controller.ts
  code: "partitions[partition]"
  becomes: "partitions[partition + 1]"
  why: The cluster version also increases when no partition has changed, which is harmless.
- file: controller.ts
  code: "state.leader === null"
  becomes: "false"
  why: A leaderless partition gets extra leaderless epochs, which is harmless.
- file: controller.ts
  code: "state.leader === from && state.leaderEpoch === leaderEpoch"
  becomes: "state.leader === from || state.leaderEpoch === leaderEpoch"
  why: The version, which must also match, determines the leader and the epoch.
- file: follower.ts
  code: "surplus <= 0"
  becomes: "surplus < 0"
  why: Truncating at the end of the log removes nothing.
- file: follower.ts
  code: "records.length > 0"
  becomes: "records.length >= 0"
  why: The high watermark is also written when there are no new records.
- file: follower.ts
  code: "replica.matches = true"
  why: The follower asks for the end of its epoch once more, and then finds that its log matches.
- file: group.ts
  code: "consumersOf(node).length > 0"
  becomes: "!(consumersOf(node).length > 0)"
  why: The first consumer that joins starts a rebalance.
- file: group.ts
  code: "consumersOf(node).length > 0"
  becomes: "consumersOf(node).length >= 0"
  why: A rebalance without consumers assigns nothing.
- file: group.ts
  code: "heardAt < since"
  becomes: "heardAt <= since"
  why: The mutant only shifts the time limit by one microsecond.
- file: leader.ts
  code: "node.volatile.replicas[partition]!.acknowledged = own.end"
  why: Only an invariant reads this field.
- file: leader.ts
  code: "node.redirect(ref, replica.leader)"
  why: The client times out and tries another node.
- file: leader.ts
  code: "replica.inSync.length < node.options.minInSync"
  becomes: "false"
  why: The high watermark stops below minInSync, so only records that were committed earlier are acknowledged.
- file: leader.ts
  code: "replica.acknowledged = Math.max(replica.acknowledged, offset + 1)"
  why: Only an invariant reads this field.
- file: leader.ts
  code: "offset + 1"
  becomes: "offset"
  why: Only an invariant reads this field.
- file: leader.ts
  code: "!known.waits || known.end === null"
  becomes: "false"
  why: Followers get records more than once, and ignore those that do not start at the end of their log.
- file: leader.ts
  code: "!known.waits || known.end === null"
  becomes: "!known.waits && known.end === null"
  why: Followers get records more than once, and ignore those that do not start at the end of their log.
- file: leader.ts
  code: "known.waits = false"
  why: Followers get records more than once, and ignore those that do not start at the end of their log.
- file: leader.ts
  code: "progress.get(member)!.caughtUpAt >= since"
  becomes: "progress.get(member)!.caughtUpAt > since"
  why: The mutant only shifts the time limit by one microsecond.
- file: log.ts
  code: "surplus <= 0"
  becomes: "false"
  why: No record is deleted when `surplus` is 0 or less.
- file: log.ts
  code: "surplus <= 0"
  becomes: "surplus < 0"
  why: No record is deleted when `surplus` is 0.
- file: polling.ts
  code: "role !== 'leader'"
  becomes: "false"
  why: A follower that answers a poll still serves only records below its high watermark.
- file: polling.ts
  code: "first === offset && last <= first"
  becomes: "false"
  why: The leader also sends empty responses, which change nothing.
- file: polling.ts
  code: "last <= first"
  becomes: "last < first"
  why: The leader also sends empty responses, which change nothing.
- file: protocol.ts
  code: "node.redirect(request.ref, null)"
  why: The client times out and tries another node.
