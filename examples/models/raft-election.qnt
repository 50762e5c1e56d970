// Raft elections without AppendEntries. A vote request and its reply form a single step.
module raft_election {
  pure val NODES = Set("n1", "n2", "n3")

  var term: str -> int
  var role: str -> str
  // The vote in the current term; "" if there is none.
  var vote: str -> str
  var votes: str -> Set[str]
  // The term of the last log entry. A leader appends an entry at the start of its term.
  var lastLogTerm: str -> int
  // Vote requests in flight: (candidate, voter).
  var asked: Set[(str, str)]

  action init = all {
    term' = NODES.mapBy(_ => 0),
    role' = NODES.mapBy(_ => "follower"),
    vote' = NODES.mapBy(_ => ""),
    votes' = NODES.mapBy(_ => Set()),
    lastLogTerm' = NODES.mapBy(_ => 0),
    asked' = Set(),
  }

  action stand(node) = all {
    role.get(node) == "follower",
    term' = term.setBy(node, t => t + 1),
    role' = role.set(node, "candidate"),
    vote' = vote.set(node, node),
    votes' = votes.set(node, Set(node)),
    asked' = asked.union(NODES.exclude(Set(node)).map(other => (node, other))),
    lastLogTerm' = lastLogTerm,
  }

  action requestVote(candidate, voter) = all {
    role.get(candidate) == "candidate",
    asked.contains((candidate, voter)),
    asked' = asked.exclude(Set((candidate, voter))),
    val ours = term.get(candidate)
    val theirs = term.get(voter)
    val isNewer = ours > theirs
    val isFree = isNewer or vote.get(voter).in(Set("", candidate))
    val grants = ours >= theirs and isFree and lastLogTerm.get(candidate) >= lastLogTerm.get(voter)
    val counted = if (grants) votes.get(candidate).union(Set(voter)) else votes.get(candidate)
    val wins = counted.size() >= 2
    if (theirs > ours) all {
      // The reply carries the higher term, so the candidate becomes a follower.
      term' = term.set(candidate, theirs),
      role' = role.set(candidate, "follower"),
      vote' = vote.set(candidate, ""),
      votes' = votes.set(candidate, Set()),
      lastLogTerm' = lastLogTerm,
    } else all {
      term' = term.set(voter, ours),
      role' = role.set(voter, if (isNewer) "follower" else role.get(voter))
                  .set(candidate, if (wins) "leader" else "candidate"),
      vote' = if (grants) vote.set(voter, candidate) else if (isNewer) vote.set(voter, "") else vote,
      votes' = votes.set(voter, if (isNewer) Set() else votes.get(voter))
                    .set(candidate, if (wins) Set() else counted),
      lastLogTerm' = if (wins) lastLogTerm.set(candidate, ours) else lastLogTerm,
    },
  }

  action step = any {
    { nondet node = NODES.oneOf() stand(node) },
    { nondet candidate = NODES.oneOf() nondet voter = NODES.oneOf() requestVote(candidate, voter) },
  }

  val oneLeaderATerm = NODES.forall(a => NODES.forall(b =>
    (role.get(a) == "leader" and role.get(b) == "leader" and term.get(a) == term.get(b)) implies a == b))

  // Deliberately false: its counterexample is a run in which a second leader is elected.
  val nobodyLeadsLater = NODES.forall(node => role.get(node) == "leader" implies term.get(node) <= 1)
}
