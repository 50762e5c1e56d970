import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { COVERAGE_CODES } from '../../../engine/trace/coverage-codes.js';
import { evidenceOf, merge, NO_EVIDENCE, type Evidence } from '../../../harness/verdict/evidence.js';
import { describeGap, GAP_CODES, gapFinding, VIOLATION } from '../../../harness/verdict/finding.js';
import { askedOfCampaign, CHOSEN_RUNS, ONE_RUN, outcomeOf, PLAIN_SEEDS } from '../../../harness/verdict/outcome.js';

const asked = fc.constantFrom(ONE_RUN, PLAIN_SEEDS, CHOSEN_RUNS, askedOfCampaign(19), askedOfCampaign(20));
const rarely = <Value>(value: fc.Arbitrary<Value>) =>
  fc.oneof({ weight: 1, arbitrary: value }, { weight: 9, arbitrary: fc.constant(false as const) });

const total = fc
  .record({
    check: fc.constantFrom('a', 'b', 'c'),
    reason: fc.constantFrom(null, 'first', 'second'),
    isRequired: fc.boolean(),
    code: fc.constantFrom(undefined, ...COVERAGE_CODES),
  })
  // A check that was performed has the same code in every run.
  .map((entry) => (entry.reason === null ? { ...entry, code: undefined, runs: 1 } : { ...entry, runs: 0 }));

const evidenceOfOneRun: fc.Arbitrary<Evidence> = fc
  .record({
    violation: rarely(fc.constant(VIOLATION)),
    gap: rarely(fc.constantFrom(...GAP_CODES).map((code) => gapFinding(code))),
    isUndecided: rarely(fc.constant(true)),
    checks: fc.uniqueArray(total, { selector: ({ check }) => check }),
  })
  .map(({ violation, gap, isUndecided, checks }) => ({
    ...evidenceOf(violation, gap),
    runs: 1,
    undecidedRuns: Number(isUndecided),
    checks,
  }));

function answerOf(evidence: Evidence, question) {
  const { verdict, gap } = outcomeOf(evidence, question);
  return { verdict, code: gap?.code };
}

describe('the outcome of merged evidence', () => {
  it('depends on neither the order nor the grouping of the runs', async () => {
    const law = fc.property(evidenceOfOneRun, evidenceOfOneRun, evidenceOfOneRun, asked, (a, b, c, question) => {
      const answer = answerOf(merge(merge(a, b), c), question);
      expect(answerOf(merge(a, merge(b, c)), question)).toEqual(answer);
      expect(answerOf([c, NO_EVIDENCE, a, b].reduce(merge), question)).toEqual(answer);
    });
    await fc.assert(law, { seed: 1, numRuns: 300 });
  });

  it('does not depend on the wording of any reason', async () => {
    const reworded = (evidence: Evidence): Evidence => ({
      ...evidence,
      checks: evidence.checks.map((entry) => ({
        ...entry,
        reason: entry.reason && (entry.reason === 'first' ? 'z' : 'a'),
      })),
    });
    const law = fc.property(evidenceOfOneRun, evidenceOfOneRun, asked, (a, b, question) => {
      expect(answerOf(merge(reworded(a), reworded(b)), question)).toEqual(answerOf(merge(a, b), question));
    });
    await fc.assert(law, { seed: 1, numRuns: 300 });
  });

  it('is ✗ after one violation, whatever the other runs show', async () => {
    const law = fc.property(evidenceOfOneRun, asked, (other, question) => {
      expect(outcomeOf(merge(other, evidenceOf(VIOLATION)), question)).toEqual({ verdict: 'violation' });
    });
    await fc.assert(law, { seed: 1, numRuns: 300 });
  });

  it('needs a written fault in only one run', () => {
    const fault = { check: 'the written fault 1 (crash)', code: 'written-fault', isRequired: false } as const;
    const missed = { ...NO_EVIDENCE, runs: 1, checks: [{ ...fault, runs: 0, reason: 'no leader' }] };
    const injected = { ...NO_EVIDENCE, runs: 1, checks: [{ ...fault, runs: 1, reason: null }] };
    expect(answerOf(merge(missed, missed), ONE_RUN)).toEqual({ verdict: 'undecided', code: 'written-fault' });
    expect(outcomeOf(merge(missed, injected), ONE_RUN)).toEqual({ verdict: 'ok' });
  });
});

it.each(GAP_CODES)('the gap %s gives ?, and has a sentence', (code) => {
  const { verdict, gap } = outcomeOf(evidenceOf(gapFinding(code, 'the subject')), ONE_RUN);
  expect([verdict, gap?.code]).toEqual(['undecided', code]);
  expect(describeGap(gap!)).toMatch(/^\w+ \w+/);
});
