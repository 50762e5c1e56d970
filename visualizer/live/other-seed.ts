import { reproText } from '../../analysis/diagnosis/repro/repro-text.js';
import { describeViolation } from '../../analysis/report/model/sentences.js';
import { shownOutcome } from '../../analysis/report/model/shown-verdict.js';
import type { RunVerdict } from '../../harness/check/scenario-run.js';
import { traceFooter, traceHeader } from '../../harness/index.js';
import type { LoadedRun } from './known-scenarios.js';
import { shownRun } from './run-records.js';

export interface SeedVerdict {
  readonly seed: string;
  /** The repro of the seed's run. */
  readonly repro: string;
  readonly digest: string;
  readonly shown: RunVerdict;
  readonly expected: boolean;
  /** The first violation, the reason for the outcome, or the first warning, if any. */
  readonly says: string | null;
}

/** Runs a repro's faults and requests with another seed, which draws every random choice. */
export function otherSeed({ known, repro: saved }: LoadedRun, seed: string): SeedVerdict {
  const { overrides: _overrides, others: _others, property: _property, digest: _digest, ...kept } = saved;
  const { origin: _origin, stuck: _stuck, ...repro } = { ...kept, seed };
  const run = shownRun(known, repro, { evidence: false });
  const { expected, violations, undecided, warnings, result } = run;
  const { verdict, reason } = shownOutcome({ header: traceHeader(run, {}, 'off'), footer: traceFooter(run) });
  const says = violations[0] ? describeViolation(violations[0]) : (undecided ?? reason ?? warnings[0]?.message ?? null);

  return { seed, repro: reproText(repro), digest: result.digest, shown: verdict, expected, says };
}
