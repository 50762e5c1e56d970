import { RUNTIME_VERSION } from '../../../harness/stored/runtime-version.js';

// The words with which the command, the test helpers and the visualizer describe a file of an earlier release.

export const EARLIER_RULES_NOTE = "this run was saved under the rules of an earlier release, and ran with today's";

/** Explains why the passing run of such a file says nothing. */
export const NO_EVIDENCE_OF_FIX = 'the rules have changed since it was saved, so that is no evidence of a fix';

export const EARLIER_RULES_ADVICE =
  'shrink the repro on the unfixed code, and replay the new repro that this writes; ' +
  `or, if you know that the bug is fixed, set its runtimeVersion to ${RUNTIME_VERSION}`;
