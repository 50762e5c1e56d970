// The mistakes that can be switched on. Each one adapts a public report to this smaller design.
const property = 'linearizable';

export const bugs = {
  'prunes-deletions-early': {
    summary: 'A replica prunes the record of a deletion while an earlier write of the document can still arrive.',
    property,
    source: 'https://github.com/elastic/elasticsearch/pull/28790',
  },
  'confirms-before-flush': {
    summary: 'A replica reports a checkpoint that includes an operation which it has not yet flushed.',
    property,
    source: 'https://github.com/elastic/elasticsearch/pull/49746',
  },
  'restart-forgets-deletions': {
    summary: 'A restart drops the records of deletions, so a late write brings a document back.',
    property,
    source: 'https://github.com/elastic/elasticsearch/issues/101178',
  },
  'restart-skips-gaps': {
    summary: 'A restart restores too high a checkpoint, so the replica ignores an operation that it never applied.',
    property,
    source: 'https://github.com/elastic/elasticsearch/pull/35230',
  },
};
