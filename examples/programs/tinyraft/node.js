import TinyRaft from 'tinyraft';

const { splitbrain } = globalThis;
const { id, members, storage } = splitbrain;
const storesFirst = process.env.STORE_FIRST === 'true';
const raft = new TinyRaft({
  nodeId: id,
  nodes: members,
  electionTimeout: 150,
  heartbeatTimeout: 50,
  initialTerm: storage.getSync('term'),
  send(to, message) {
    // The control: the term is durable before any message reveals it.
    if (storesFirst && storage.getSync('term') !== raft.term) storage.setSync('term', raft.term);
    splitbrain.send(to, message);
  },
});
if (!storesFirst) raft.on('change', ({ term }) => storage.set('term', term));
splitbrain.onMessage((message, from) => raft.onReceive(from, message));
splitbrain.expose(() => ({ role: raft.state, term: raft.term }));
raft.start();
