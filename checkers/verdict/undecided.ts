import { painter } from '../report/paint.js';
import { counted } from '../values.js';
import type { Judgement, JudgementReport } from './judgement.js';

/** Turns the result of a vacuous check, such as a check of a history without reads, into `undecided`. */
export function nothingCompared<J extends Judgement>(judgement: J, reason: string): J {
  return { ...asUndecided(judgement, 'not checked', reason, 'no-answers'), isUnanswered: true };
}

/**
 * Downgrades a result to `undecided` when it found no violation but proves nothing either. The certificate is dropped,
 * and no level is reported as holding.
 *
 * @param title the text that precedes the reason in the first line of the report.
 * @param code a stable identifier for the reason, stored in the `exhausted` field of the JSON report.
 */
export function asUndecided<J extends Judgement>(judgement: J, title: string, reason: string, code: string): J {
  const { result } = judgement;
  const operations = 'transactions' in result ? result.transactions : result.operations;
  return {
    ...judgement,
    verdict: 'undecided',
    open: reason,
    orders: () => [],
    text: ({ colour = false } = {}) => {
      const paint = painter(colour);
      return `${paint.unsure('?')} ${title}: ${reason}   ${paint.dim(counted(operations, 'operation'))}`;
    },
    report: () => withoutClaims(judgement.report(), code),
    picture: () => ({ ...judgement.picture(), verdict: 'undecided', title: `${title}: ${reason}` }),
  };
}

function withoutClaims({ certificate: _, ...report }: JudgementReport, code: string): JudgementReport {
  const levels = report['levels'] as readonly { readonly level: string }[] | undefined;
  return {
    ...report,
    verdict: 'undecided',
    keys: [],
    exhausted: code,
    ...(levels !== undefined && {
      levels: levels.map(({ level }) => ({ level, verdict: 'undecided', unjudged: code })),
      strongest: [],
    }),
  };
}
