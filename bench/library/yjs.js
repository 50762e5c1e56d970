// Yjs with the sync protocol of y-protocols. It repeats the handshake every second, so that older checkouts can run it.
import * as Y from 'yjs';
import * as sync from 'y-protocols/sync';
import * as encoding from 'lib0/encoding';
import * as decoding from 'lib0/decoding';

const { splitbrain } = globalThis;
const { peers, storage } = splitbrain;
const doc = new Y.Doc();
for (const update of storage.recordsSync()) Y.applyUpdate(doc, update);

function send(to, type, write) {
  const encoder = encoding.createEncoder();
  write(encoder);
  if (encoding.length(encoder) > 0) splitbrain.send(to, encoding.toUint8Array(encoder), { type });
}

function beginHandshake(peer) {
  send(peer, 'Step1', (encoder) => sync.writeSyncStep1(encoder, doc));
}

doc.on('update', (update, origin) => {
  storage.appendSync(update);
  for (const peer of peers) if (peer !== origin) send(peer, 'Update', (encoder) => sync.writeUpdate(encoder, update));
});
splitbrain.onMessage((message, from) => {
  if (message === 'hello') return beginHandshake(from);
  send(from, 'Step2', (encoder) => sync.readSyncMessage(decoding.createDecoder(message), encoder, doc, from));
});
for (const peer of peers) {
  splitbrain.send(peer, 'hello', { type: 'Hello' });
  beginHandshake(peer);
}
setInterval(() => peers.forEach(beginHandshake), 1000);

const list = doc.getArray('list');
splitbrain.serve({ add: ({ value }) => list.push([value]), read: () => list.toArray() });
