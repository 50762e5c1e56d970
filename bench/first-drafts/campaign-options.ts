import { FUZZ_RUNS } from '../../analysis/search/fuzz/default-runs.js';
import { positiveOption } from '../terminal/command-line.js';
import { DRAFT_SETS } from './drafts.js';

export interface CampaignOptions {
  readonly drafts: readonly string[];
  readonly campaigns: number;
  readonly runs: number;
  readonly twins: boolean;
}

interface ParsedArguments {
  readonly values: { campaigns: string; runs: string; twins: boolean };
  readonly positionals: readonly string[];
}

export const CAMPAIGN_USAGE =
  `[${Object.keys(DRAFT_SETS).join(' | ')} | PROTOCOL …] ` + ` [--campaigns 5] [--runs ${FUZZ_RUNS}] [--twins]`;

/** The options for `parseArgs`. */
export const CAMPAIGN_FLAGS = {
  campaigns: { type: 'string', default: '5' },
  runs: { type: 'string', default: String(FUZZ_RUNS) },
  twins: { type: 'boolean', default: false },
} as const;

/** Returns the given names, or all known ones if none is given. */
export function selectedNames(given: readonly string[], known: readonly string[]): readonly string[] {
  const unknown = given.find((name) => !known.includes(name));
  if (unknown !== undefined) throw new Error(`expected some of ${known.join(', ')}, got ${unknown}`);
  return given.length > 0 ? given : known;
}

/** Returns the protocols that the names of sets and protocols select, or all if none is given. */
export function selectedDrafts(given: readonly string[]): string[] {
  const targets = selectedNames(given, Object.entries(DRAFT_SETS).flat(2));
  return [...new Set(targets.flatMap((target) => DRAFT_SETS[target] ?? target))];
}

export function campaignOptionsOf({ values, positionals }: ParsedArguments): CampaignOptions {
  return {
    drafts: selectedDrafts(positionals),
    campaigns: Math.ceil(positiveOption('campaigns', values.campaigns)),
    runs: Math.ceil(positiveOption('runs', values.runs)),
    twins: values.twins,
  };
}
