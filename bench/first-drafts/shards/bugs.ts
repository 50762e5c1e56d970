// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'orphaned-move': {
    summary:
      'A donor that restarts during a move believes that the move is still running, and never ends it. The report ' +
      'has this mistake in the schema migration of a shard. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/farcasterxyz/snapchain/issues/987',
  },
};
