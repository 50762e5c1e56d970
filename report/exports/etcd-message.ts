import type { Message, TraceEvent } from '../../engine/index.js';
import type { Raft } from '../../protocols/raft/shape.js';

/** `TracingMessage` in state_trace.go of etcd-io/raft. */
export interface EtcdMessage {
  readonly type: 'MsgVote' | 'MsgVoteResp' | 'MsgApp' | 'MsgAppResp' | 'MsgSnap';
  readonly term: number;
  readonly from: string;
  readonly to: string;
  readonly entries: number;
  readonly logTerm: number;
  readonly index: number;
  readonly commit: number;
  readonly vote: string;
  readonly reject: boolean;
  readonly rejectHint: number;
}

const NOTHING = { entries: 0, logTerm: 0, index: 0, commit: 0, vote: '0', reject: false, rejectHint: 0 } as const;

/**
 * Undefined for what the validation has no name for: pre-votes, transfers of leadership, and what clients say.
 *
 * @param known the commit index of the receiver when the message came. Where entries are sent again, a follower of ours takes those that it lacks,
 *   and one of etcd none if the first is committed: the line has only those after it.
 */
export function etcdMessage({ node, peer, body }: TraceEvent, known = 0): EtcdMessage | undefined {
  const message = body as unknown as Message<Raft>;
  const said = { ...NOTHING, term: message.term, from: node!, to: peer! };
  switch (message.type) {
    case 'RequestVote':
      return { ...said, type: 'MsgVote', index: message.lastLogIndex, logTerm: message.lastLogTerm };
    case 'RequestVoteReply':
      return { ...said, type: 'MsgVoteResp', reject: !message.voteGranted };
    case 'AppendEntries': {
      const { prevLogIndex, prevLogTerm, entries } = message;
      const last = prevLogIndex + entries.length;
      const index = Math.max(prevLogIndex, Math.min(known, last));
      const logTerm = entries[index - prevLogIndex - 1]?.term ?? prevLogTerm;
      return { ...said, type: 'MsgApp', entries: last - index, index, logTerm };
    }
    case 'AppendEntriesReply': {
      const { success, matchIndex, conflictIndex } = message;
      const rejectHint = success ? 0 : Math.max(0, conflictIndex - 1);
      return { ...said, type: 'MsgAppResp', index: matchIndex, reject: !success, rejectHint };
    }
    case 'InstallSnapshot':
      return { ...said, type: 'MsgSnap', entries: message.snapshot.lastIncludedIndex };
    case 'InstallSnapshotReply':
      return { ...said, type: 'MsgAppResp', index: message.lastIncludedIndex };
    default:
      return undefined;
  }
}
