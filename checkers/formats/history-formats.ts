/** The supported input formats, each with a one-line description. */
export const historyFormats = Object.freeze({
  jsonl: "splitbrain's own format: one JSON event per line",
  json: 'the same events in a JSON array, or as multi-line JSON objects',
  jepsen: "Jepsen's history.edn (one map per line, or a vector of maps); also Porcupine's kv logs",
  'jepsen-log': "Jepsen's jepsen.log and history.txt",
  'etcd-log': "the log of Jepsen's etcd test, as in Porcupine's test data",
  porcupine: 'Porcupine operations as JSON, each with its call and return time',
  sessions: 'w(key,value,session,transaction) and r(…) lines, as used by Plume, PolySI and AWDIT',
});

/** The name of a supported history file format. */
export type HistoryFormat = keyof typeof historyFormats;
