import type { ReadOptions } from './read-options.js';
import { quoted } from './table/cells.js';
import type { ConditionalOption, InputLog } from './table/input-log.js';

const WITHOUT_EFFECT: Readonly<Record<ConditionalOption, string>> = {
  lastsSeconds: '--lasts has no effect: the input itself says when each outage ends',
  everySeconds: '--every has no effect: the rows are not samples or probes',
  down: '--down has no effect: no column was read as a state',
  severities: '--severity has no effect: no column was read as a severity',
  unit: '--unit has no effect: the input has no numeric times',
  durationUnit: '--duration-unit has no effect: no column was read as a duration',
  timeZone: '--time-zone has no effect: the input has no local dates',
  dayFirst: '--day-first or --month-first has no effect: no date is written like 01/02/2024',
  unsorted: '--unsorted has no effect: the input has no state changes',
  direction: '--direction has no effect: the input has no links between two sites',
  lossUnit: '--loss-unit has no effect: no column was read as a loss',
  latencyUnit: '--latency-unit has no effect: no column was read as a latency',
  cutAfter: '--cut-after has no effect: the input has no periodic probes of links',
  missing: '--missing has no effect: no probe or sample is missing',
};

export function noteUnusedOptions(options: ReadOptions, log: InputLog): void {
  for (const option of Object.keys(WITHOUT_EFFECT) as ConditionalOption[])
    if (options[option] !== undefined && !log.applicable.has(option)) log.note(WITHOUT_EFFECT[option]);
}

const EXAMPLES_MAX = 3;

/** @param noun the plural of what the names stand for */
export function noteSimilarNames(names: Iterable<string>, noun: string, log: InputLog): void {
  const spellings = Map.groupBy(names, (name) => name.normalize('NFKC').toLowerCase().replaceAll(/\s/g, ''));
  const similar = [...spellings.values()].filter(({ length }) => length > 1);
  if (similar.length === 0) return;
  const examples = similar.slice(0, EXAMPLES_MAX).map((group) => group.map(quoted).join(' and '));
  const more = similar.length > EXAMPLES_MAX ? `; and ${similar.length - EXAMPLES_MAX} more` : '';
  const hasOtherEncoding = similar.some(
    (group) => new Set(group.map((name) => name.normalize('NFKC'))).size < group.length,
  );
  const difference = hasOtherEncoding ? 'case, spaces or the encoding of accents' : 'case or spaces';
  log.note(`names that differ only in ${difference} were read as different ${noun}: ${examples.join('; ')}${more}`);
}
