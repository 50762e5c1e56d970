/** The words with which a result names a limit, under "not checked". */
const LIMITS = {
  requests: /no request was sent(?! again)/,
  writes: /\badd.*(never succeeded|always failed)/,
  replies: /^replies:/,
  faults: /no fault was/,
  crashes: /no .*crash.* fault was injected|no node restarted/,
  lostMessages: /no .*(link|partition).* fault was injected/,
  secondServer: /one server|agreement between servers/,
  overlap: /overlap/,
} satisfies Record<string, RegExp>;

export type Limit = keyof typeof LIMITS;

/** For each defect, the limits of a test that can hide it. A test without requests hides all of them. */
export const DEFECTS = {
  'drops-writes': [],
  'refuses-writes': ['writes'],
  'serves-stale-reads': ['secondServer', 'replies'],
  'loses-updates': ['replies'],
  'acknowledges-early': ['faults', 'crashes'],
  'forgets-after-a-crash': ['faults', 'crashes'],
  'applies-retries-twice': ['faults', 'lostMessages', 'replies'],
  'hides-errors': ['faults', 'lostMessages', 'replies'],
  'reports-unknown-as-failed': ['faults', 'lostMessages', 'replies'],
  'never-reconnects': ['faults', 'lostMessages'],
  'keeps-the-lock': ['faults', 'lostMessages'],
  'deadlocks-in-a-burst': ['overlap'],
} satisfies Record<string, readonly Limit[]>;

export type Defect = keyof typeof DEFECTS;

/** True if one of the entries names a limit that can hide the defect. */
export function namesLimitOf(defect: Defect, notChecked: readonly string[]): boolean {
  const limits: readonly Limit[] = ['requests', ...DEFECTS[defect]];
  return limits.some((limit) => notChecked.some((entry) => LIMITS[limit].test(entry)));
}
