import { certificateFault, commitOrderFault, type AnyModel, type LinearizabilityResult } from '../../checkers/index.js';
import type { Flaw } from '../../checkers/linearizability/verdict.js';
import { unlessOrderMatters } from '../../checkers/models/ignoring-order.js';
import { TOO_LARGE } from '../../checkers/models/steps.js';
import type { History } from '../../engine/index.js';
import { MERGED_LISTS, mergedListsAsRegisters } from '../../checkers/transactions/merged-lists.js';
import { InternalError } from '../../base/errors.js';
import { ALL, type CheckedHistory } from './check-history.js';

/**
 * Verifies a verdict against its certificate. A certificate exists for every decided linearizability result and for
 * every isolation level that holds.
 *
 * @returns false if the result has no certificate.
 * @throws InternalError if the certificate is invalid.
 */
export function certify(judged: CheckedHistory): boolean {
  const fault = certified(judged);
  if (typeof fault === 'boolean') return fault;
  throw new InternalError(`the certificate for the verdict ${judged.judgement.verdict} is invalid: ${fault}`);
}

/**
 * @returns true if the certificate is valid, false if there is no certificate, or a string that says why the
 *   certificate is invalid.
 */
function certified(judged: CheckedHistory): boolean | string {
  const { judgement, model, history } = judged;
  if (judgement.verdict === 'undecided') return false;
  if (judgement.kind === 'linearizability' && model !== undefined)
    return linearizabilityFault(history, model, judgement.result) ?? true;
  if (judgement.kind !== 'transactions' || judgement.verdict === 'violation') return false;
  const { levels, consistency, kind, assumptions, certificate: order } = judgement.result;
  if (assumptions.includes(MERGED_LISTS))
    return commitOrderFault(mergedListsAsRegisters(history)!, 'causal', order!, { kind: 'rw-register' }) ?? true;
  const initial = 'initial' in judged ? judged.initial : undefined;
  const asked = levels.filter(({ level }) => consistency === ALL || level === consistency);
  for (const { level, certificate } of asked) {
    const fault =
      certificate === undefined
        ? 'the commit order is missing'
        : commitOrderFault(history, level, certificate, { kind, initial });
    if (fault !== undefined) return `${level}: ${fault}`;
  }
  return true;
}

/** The evidence against a machine may come from a search that has ignored the order of its collections. */
function linearizabilityFault(history: History, model: AnyModel, result: LinearizabilityResult): Flaw {
  const fault = certificateFault(history, model, result);
  if (fault !== TOO_LARGE || model.definedBy !== 'requests') return fault;
  const isConfirmed = unlessOrderMatters(model, (blind) => certificateFault(history, blind, result) === undefined);
  return isConfirmed === true ? undefined : fault;
}
