import type { NotChecked } from '../../../engine/index.js';
import { nameList, reachGaps, scaleGaps } from '../../../harness/search-entry.js';
import type { CampaignTally } from './campaign-tally.js';
import type { FaultGroup } from './fault-tally.js';

/** With this many servers, a majority remains if one fails. */
const SERVERS_TO_LOSE_ONE = 3;
/** The families that `survivable` never skips. */
const NEVER_SPARED: readonly FaultGroup[] = ['clock', 'link'];

/**
 * Lists what a campaign never tried, with the most important gap first.
 *
 * @param listed the checks that had no input in any run
 */
export function campaignGaps(tally: CampaignTally, listed: readonly NotChecked[]): NotChecked[] {
  const { runs, reach, missed, faults } = tally;
  const unrecorded = runs - (reach?.runs ?? 0);
  const unsent = (reach?.possible.sent ?? []).filter((request) => reach?.done.sent?.includes(request) !== true);
  const handlers = (missed?.handlers ?? []).filter((name) => !unsent.some((one) => name === `onRequest.${one}`));
  const idleFaults = faults.own.flatMap(({ family, struck, why }, i) =>
    struck > 0 ? [] : { check: `fault ${i + 1} of the scenario (${family})`, reason: why ?? 'never injected' },
  );
  const reason = `${unrecorded} of ${runs} runs did not record it, because an earlier release made them or they did not end`;
  return [
    ...idleFaults,
    ...(reach === undefined ? [] : reachGaps(reach, listed)),
    ...gap('fault families', idleFamilies(tally), (names) => `no ${names} fault was injected`),
    ...skippedGaps(tally),
    ...gap('handlers', handlers, (names) => `no run called ${names}`),
    ...gap('marks', missed?.marks ?? [], (names) => `no run reached ${names}`),
    ...(reach === undefined ? [] : scaleGaps(reach)),
    ...(unrecorded > 0 ? [{ check: 'reach', reason }] : []),
  ];
}

/**
 * Returns the families that the swarm allows and no run injected, unless the reach already names their kinds. The tally
 * lacks the faults of a failed trial, whose seed counts with its milder run.
 */
function idleFamilies({ faults, reach }: CampaignTally): string[] {
  const known = [...(reach?.possible.faults ?? []), ...(reach?.done.faults ?? [])];
  return uninjectedFamilies(faults).filter((family) => !known.includes(family));
}

/**
 * Lists the families whose faults were drawn, but never injected. Most drawn faults wait for an event, such as a message
 * or a system call, which need not occur. Only in a small cluster can `survivable` rule out a whole family.
 */
function skippedGaps({ faults, reach }: CampaignTally): NotChecked[] {
  const skipped = uninjectedFamilies(faults).filter((family) => faults.swarm[family]!.planned > 0);
  const isSmall = (reach?.scale.servers ?? Infinity) < SERVERS_TO_LOSE_ONE;
  const spared = skipped.filter((family) => isSmall && !NEVER_SPARED.includes(family));
  const others = skipped.filter((family) => !spared.includes(family));
  const sentence = (names: string): string =>
    `every planned ${names} fault waited for an event that never came, or found no node to hit`;
  return [...gap('fault targets', spared, sentence), ...gap('fault triggers', others, sentence)];
}

function uninjectedFamilies({ own, swarm }: CampaignTally['faults']): FaultGroup[] {
  const isOwn = (family: FaultGroup): boolean => own.some((fault) => fault.family === family && fault.struck > 0);
  return (Object.keys(swarm) as FaultGroup[])
    .filter((family) => swarm[family]!.struck === 0 && !isOwn(family))
    .sort((a, b) => (a < b ? -1 : 1));
}

function gap(check: string, names: readonly string[], sentence: (names: string) => string): NotChecked[] {
  return names.length === 0 ? [] : [{ check, reason: sentence(nameList(names, 'or')) }];
}
