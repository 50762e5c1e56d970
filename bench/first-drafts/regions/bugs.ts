// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'watches-after-first-heartbeat': {
    summary:
      'The failure detector knows only the datanodes that have sent it a heartbeat, so the regions of any other ' +
      'never fail over. The report has a detector for each region, and this version has one for each datanode. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/GreptimeTeam/greptimedb/issues/4161',
  },
  'misses-quick-restart': {
    summary:
      'The meta server does not notice a datanode that restarts before it is suspected, and keeps routing to the ' +
      'regions that it has dropped. The report has misses until the datanode reloads, but here only the meta server ' +
      'opens a region. ' +
      'Origin: published.',
    property: 'progress',
    source: 'https://github.com/matrixarkai/TemporalStore/pull/64',
  },
};
