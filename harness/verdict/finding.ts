/**
 * The reasons for the outcome ?, each with its sentence. A report names the first that applies. A subject is the name of a
 * check, unless the sentence is the subject itself.
 */
const GAPS = {
  // The runs are incomplete.
  'no-runs': () => 'no run finished',
  'missing-shards': () => 'some shards are missing',
  interrupted: () => 'the campaign was interrupted',
  unfinished: (reason) => reason,
  'many-undecided-runs': () => 'too many runs have no verdict',
  'all-set-aside': () => 'every run failed with a known cause',
  'undecided-runs': () => 'some runs have no verdict',
  'idle-check': () => 'a check could not have failed',
  // Some run has raised a suspicion.
  'violation-in-repro': (property) => `the repro itself violates ${property}`,
  'violation-in-sample': (properties) => `a random run violates ${properties}`,
  'violation-in-extra-run': () => 'an extra run had a violation',
  question: () => 'the scenario must answer a question',
  'real-reading': () => 'a run depends on the real clock or on real randomness',
  'outside-state': () => 'state is kept outside the nodes',
  // Something that the user has asked for did not take place.
  'disabled-bug': () => 'the planted bug is disabled',
  'unknown-node': () => 'an option names an unknown node',
  'unchanged-members': () => 'the members never changed',
  'unrequested-change': () => 'the members never changed',
  'no-effect': (field) => `${field} has no effect`,
  'written-fault': (fault) => `${fault} never took effect`,
  unmeasured: (check) => `${check} needs a history, but history is "measured"`,
  'unseen-value': (value) => `a check could not see all of ${value}`,
  claim: (claim) => `${claim} never took effect`,
  'unserved-request': (request) => `no ${request} succeeded`,
  'nothing-checked': () => 'nothing was checked; add a check, or a reason in notChecked.results',
  'rare-final-check': () => 'most runs skipped a final check',
  // An exploration was too small.
  'still-clocks': () => 'clocks stood still',
  'small-bounds': () => 'below the default bounds',
  'few-samples': () => 'too few random runs beyond the bounds; allow more --time',
  // A saved failure has not been ruled out.
  'earlier-rules': () => 'the file was saved under earlier rules',
  'hidden-failure': () => 'a gap could hide the failure',
  'short-search': () => 'too few runs to confirm a fix',
} satisfies Record<string, (subject: string) => string>;

export type GapCode = keyof typeof GAPS;

export const GAP_CODES = Object.keys(GAPS) as readonly GapCode[];

/** A fact that keeps a result from getting a ✓. */
export type Finding = { readonly kind: 'violation' } | GapFinding;

export interface GapFinding {
  readonly kind: 'gap';
  readonly code: GapCode;
  readonly subject: string;
}

/** A violation that the scenario does not expect, or the lack of one that it does. */
export const VIOLATION: Finding = { kind: 'violation' };

export function gapFinding(code: GapCode, subject = ''): GapFinding {
  return { kind: 'gap', code, subject };
}

export function describeGap({ code, subject }: GapFinding): string {
  return GAPS[code](subject);
}
