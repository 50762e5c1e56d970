import { recordFailure } from '../../../diagnosis/explain/chain.js';
import { otherRunsOf, type CampaignFailure } from '../../../diagnosis/explain/record/other-runs.js';
import type { Rerun, Step } from '../../../diagnosis/explain/record/run-record.js';
import type { Suspect } from '../../../diagnosis/index.js';
import type { ScenarioRun } from '../../../harness/index.js';
import { TraceReader } from '../trace-reader.js';
import { refutedParts } from './claim.js';
import { OF_SUSPECTS } from './suspect-claims.js';

const CONTRAST = /^(.*); this happens in all (\d+) failing runs and in (\d+) of (\d+) passing ones$/;
/** This clause concerns only the run that is reported. */
const EXAMPLE = / \(here .*\)(?=, although)/;
const LATER_THAN_CLOCK = /the message's (\S+) is later than its clock/;

/**
 * Checks the counts of a contrast. It makes the same other runs as the explainer, and then looks in each of their traces
 * for a step of the same handler of which the sentence is true.
 */
export function areCountsTrue({ says, event }: Suspect, failure: CampaignFailure): boolean {
  const [, trait, ...counts] = CONTRAST.exec(says.replace(EXAMPLE, '')) ?? [];
  if (trait === undefined) return true;
  const [failing, alike, passing] = counts.map(Number);
  const record = recordFailure(failure.scenario, failure.repro, {}).record!;
  const { kind, name } = record.trace.event(event!);
  const runs = new Map<readonly Step[], ScenarioRun>([[record.steps, record.failed]]);
  const rerun: Rerun = (...args) => {
    const recorded = record.rerun!(...args);
    runs.set(recorded.steps, recorded.run);
    return recorded;
  };
  const hasTrait = (steps: readonly Step[]): boolean => {
    const reader = new TraceReader(runs.get(steps)!.result.trace!);
    const [, time] = LATER_THAN_CLOCK.exec(trait) ?? [];
    return steps.some(
      ({ event: step, clock = Infinity }) =>
        step.kind === kind &&
        step.name === name &&
        (time === undefined || Number(reader.carried(step, time)) > clock) &&
        refutedParts(OF_SUSPECTS, trait, step, reader).length === 0,
    );
  };
  const others = otherRunsOf(failure, { ...record, rerun });
  const failed = [record.steps, ...firstOf(others?.failing ?? [], failing! - 1)];
  const passed = firstOf(others?.passing ?? [], passing!);
  const { property } = record.failed.violations[0]!;
  return (
    failed.filter((steps) => runs.get(steps)!.violations[0]?.property === property && hasTrait(steps)).length ===
      failing &&
    passed.filter((steps) => runs.get(steps)!.verdict === 'ok').length === passing &&
    passed.filter(hasTrait).length === alike
  );
}

function firstOf<Item>(items: Iterable<Item>, count: number): Item[] {
  const first: Item[] = [];
  for (const item of items) if (first.push(item) === count) break;
  return first;
}
