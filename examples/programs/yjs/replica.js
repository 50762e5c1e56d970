// A replica that stores one merged update instead of a Y.Doc, as servers do to save memory.
const Y = await import(process.env.UPGRADED === 'true' ? 'yjs-fixed' : 'yjs');

const { peers, storage } = splitbrain;
let state = storage.getSync('state') ?? Y.encodeStateAsUpdate(new Y.Doc());

function merge(update) {
  state = Y.mergeUpdates([state, update]);
  storage.setSync('state', state);
}

const editor = new Y.Doc();
editor.on('update', (update) => {
  merge(update);
  for (const peer of peers) splitbrain.send(peer, { type: 'Update', update });
});

splitbrain.onConnection({
  open: (peer) => splitbrain.send(peer, { type: 'StateVector', vector: Y.encodeStateVectorFromUpdate(state) }),
});
splitbrain.onMessage(({ type, vector, update }, peer) => {
  if (type === 'StateVector') splitbrain.send(peer, { type: 'Diff', update: Y.diffUpdate(state, vector) });
  else merge(update);
});
splitbrain.document(() => {
  const doc = new Y.Doc();
  Y.applyUpdate(doc, state);
  return doc.getMap('items').toJSON();
});
splitbrain.serve({ add: ({ value }) => void editor.getMap('items').set(`item-${value}`, value) });
