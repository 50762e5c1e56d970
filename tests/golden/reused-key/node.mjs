// The second entry overwrites the first, whose value in runtime version 7 equals the key.
const entries = {};
let count = 0;
splitbrain.document(() => entries);
splitbrain.onMessage((received) => void Object.assign(entries, received));
splitbrain.serve({
  add({ value }) {
    entries[Math.max(1, count++)] = value;
    splitbrain.send(splitbrain.peers[0], entries);
    return null;
  },
});
