import '@coaty/consensus.raft';
import { RaftConfig } from '@coaty/consensus.raft/ported/raft.js';
import { Entry, HardState, Message, MessageType } from '@coaty/consensus.raft/ported/raftpb/raft.pb.js';
import { RawNode } from '@coaty/consensus.raft/ported/rawnode.js';
import { MemoryStorage } from '@coaty/consensus.raft/ported/storage.js';

const ROLES = ['follower', 'candidate', 'leader', 'precandidate'];
const TICK_MS = 25;
const CONFIG = {
  electionTick: 10,
  heartbeatTick: 2,
  maxSizePerMsg: 4096,
  maxInflightMsgs: 64,
  preVote: true,
  checkQuorum: true,
  disableProposalForwarding: true,
};

/**
 * Starts one node of a key-value store on a port of etcd's Raft.
 * @param splitbrain the hooks, or an object with the same functions
 * @param timeoutMs the time after which a request fails, or 0 to let it wait for ever
 */
export function startStore(splitbrain, timeoutMs) {
  const storage = MemoryStorage.NewMemoryStorage();
  storage.snapshot.metadata.confState.voters = [...splitbrain.members];
  splitbrain.storage.recordsSync().forEach(keep);
  const node = RawNode.NewRawNode(new RaftConfig({ id: splitbrain.id, storage, ...CONFIG }));
  const data = new Map();
  const waiters = new Map();
  const reads = [];
  let appliedIndex = 0;

  function keep({ hard, entries }) {
    if (hard) storage.SetHardState(new HardState(hard));
    storage.Append(entries.map((entry) => new Entry(entry)));
  }

  function apply({ index, data: command }) {
    appliedIndex = index;
    if (!command?.id) return;
    splitbrain.applied(index, command);
    data.set(command.key, command.value);
    waiters.get(command.id)?.();
  }

  function drain() {
    while (node.hasReady()) {
      const ready = node.ready();
      const record = { hard: ready.hardState.isEmptyHardState() ? null : ready.hardState, entries: ready.entries };
      if (record.hard || record.entries.length > 0) splitbrain.storage.appendSync(record);
      keep(record);
      for (const message of ready.messages)
        splitbrain.send(message.to, { ...message, snapshot: undefined, type: MessageType[message.type] });
      ready.committedEntries.forEach(apply);
      reads.push(...ready.readStates);
      while (reads[0]?.index <= appliedIndex) waiters.get(reads.shift().requestCtx)?.();
      node.advance(ready);
    }
  }

  async function submit(propose, result) {
    const id = Math.random().toString(36).slice(2, 8);
    if (!node.raft.lead || propose(id)) return splitbrain.redirect(node.raft.lead);
    let timer;
    await new Promise((resolve, reject) => {
      waiters.set(id, resolve);
      if (timeoutMs > 0) timer = setTimeout(() => reject(new Error('no quorum')), timeoutMs);
      drain();
    });
    clearTimeout(timer);
    return result?.() ?? null;
  }

  setInterval(() => drain(node.tick()), TICK_MS);
  splitbrain.onMessage((message) => drain(node.step(new Message({ ...message, type: MessageType[message.type] }))));
  splitbrain.expose(() => ({ role: ROLES[node.raft.state], term: node.raft.term }));
  splitbrain.serve({
    write: (args) => submit((id) => node.propose({ id, ...args })),
    read: ({ key }) =>
      submit(
        (id) => node.readIndex(id),
        () => data.get(key),
      ),
  });
}
