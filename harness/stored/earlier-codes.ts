// Files before release 3.0 have no codes in their lists of checks, so the codes follow from that time's wording.

import type { CoverageCode } from '../../engine/trace/coverage-codes.js';
import type { StoredLabel } from './runtime-version.js';

const CODES_SINCE = 12;

const WORDINGS: readonly { readonly code: CoverageCode; readonly check?: RegExp; readonly reason?: RegExp }[] = [
  { code: 'disabled-bug', check: /^the planted bug / },
  { code: 'unknown-node', check: /^the nodes in the option / },
  { code: 'unchanged-members', check: /^changes of membership$/, reason: /^(no node declared|none took effect)/ },
  { code: 'unrequested-change', check: /^changes of membership$/, reason: /^the operator requested none/ },
  { code: 'no-effect', reason: /^it has no effect: / },
  { code: 'written-fault', check: /^the written / },
  { code: 'unmeasured', reason: /^history is "measured".*; to accept that/ },
  { code: 'request', check: /^request / },
  { code: 'to-do', reason: /^to do: / },
  { code: 'no-check-needed', check: /^results$/ },
];

/** Adds the codes to a stored list of checks. The list has not been validated yet, so anything unexpected stays. */
export function withCodes<List>(list: List, { runtimeVersion = 1 }: StoredLabel): List {
  if (runtimeVersion >= CODES_SINCE || !Array.isArray(list)) return list;
  return list.map((entry: { readonly check?: unknown; readonly reason?: unknown } | null) => {
    const matches = (field: 'check' | 'reason', pattern?: RegExp): boolean =>
      pattern?.test(String(entry?.[field])) ?? true;
    const known = WORDINGS.find(({ check, reason }) => matches('check', check) && matches('reason', reason));
    return known === undefined ? entry : { code: known.code, ...entry };
  }) as List;
}
