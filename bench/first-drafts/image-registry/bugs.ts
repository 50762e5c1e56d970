// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'sweeps-by-old-marks': {
    summary:
      'The collector deletes a layer that was an orphan when it marked, although a push has tagged it since. In this ' +
      'version, the push finds the layer in the catalog, and does not upload it again. ' +
      'Origin: published.',
    property: 'linearizable',
    source: 'https://github.com/getnora-io/nora/issues/584',
  },
  'trusts-cached-descriptor': {
    summary:
      'A server remembers that a layer exists, and so skips its upload after the collector has deleted it. In the ' +
      'report, an operator starts the collector. ' +
      'Origin: published.',
    property: 'linearizable',
    source: 'https://github.com/distribution/distribution/issues/1803',
  },
  'cleans-up-unseen-commit': {
    summary:
      'After a commit has timed out, the server looks for it in the catalog, and deletes its upload if it is not ' +
      'there. The commit takes effect later. The report is about the metadata file of a table. ' +
      'Origin: published.',
    property: 'linearizable',
    source: 'https://github.com/apache/iceberg/pull/3717',
  },
  'retry-reports-conflict': {
    summary:
      'The reply to a commit is lost, and its retry conflicts with the first attempt. The server takes that for a ' +
      'definite failure, and deletes its upload. The report is about a catalog of tables. ' +
      'Origin: published.',
    property: 'linearizable',
    source: 'https://github.com/apache/polaris/issues/5459',
  },
};
