// The mistakes that can be switched on. Without any of them, the protocol is the corrected twin.
export const bugs = {
  'master-installs-snapshot': {
    summary:
      'A master installs the late answer to a catch-up request. If a newer master sent it, the old master reports ' +
      'slots as chosen for which its replicas hold losing proposals, and they apply those proposals. ' +
      'Origin: first version, found by review.',
    property: 'linearizable',
  },
  'election-waits-for-timeout': {
    summary:
      'A Prepare that a lease has blocked is never resent, and a master that a losing candidate rejects just ' +
      'steps down. Each collision costs a whole election timeout, so service resumes late. ' +
      'Origin: first version, found by fuzzing.',
    property: 'progress',
  },
  'promise-during-lease': {
    summary:
      "A replica answers another candidate's Prepare while its lease to the master is valid, so the old master " +
      'serves stale reads. ' +
      'Origin: published, sofastack/sofa-jraft issue 25.',
    property: 'linearizable',
  },
  'snapshot-omits-sessions': {
    summary:
      'A snapshot on disk lacks the client sessions, so a replica that recovers from it executes a retried write ' +
      'again. ' +
      'Origin: planted.',
    property: 'linearizable',
  },
};
