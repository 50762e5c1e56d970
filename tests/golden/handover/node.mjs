let value = null;
function requireLeader() {
  const leader = performance.now() < 500 ? 'n1' : 'n2';
  if (process.env.HOSTNAME !== leader) throw Object.assign(new Error('not leader'), { definite: true });
}
splitbrain.serve({
  read: () => (requireLeader(), value),
  write: (args) => (requireLeader(), void (value = args.value)),
});
