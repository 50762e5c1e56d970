// Finds the campaign that `--resume` means, and puts one of earlier rules aside.

import { existsSync } from 'node:fs';
import { UsageError } from '../../../base/errors.js';
import { joinPath } from '../../../base/node/native-paths.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import { counted } from '../../../analysis/report/text/layout.js';
import { isEarlier } from '../../../harness/stored/runtime-version.js';
import { namesIn } from '../../input/files/files.js';
import { keepAside } from '../../output/write-output.js';
import type { Task } from '../task.js';
import { EXTENSION, peek, START_AGAIN, type CampaignFile } from './campaign-file.js';
import { differenceFrom, type CampaignKey } from './campaign-key.js';
import type { SavedCampaign } from './stored-campaign.js';
import { changedFiles } from '../../input/loading/file-reads.js';

export const EARLIER_FAILURES_PASS =
  "splitbrain: warning: the saved failures pass with today's rules, which is no evidence of a fix; merge the kept file to get their repros";

/**
 * Reads the saved campaign that has the key of `file`: the longest one that can be continued, or else one of earlier rules.
 *
 * @throws UsageError if there is none
 */
export async function findSavedCampaign(file: CampaignFile): Promise<SavedCampaign> {
  const folder = file.folder.path;
  const { readCampaign } = await import('./read-campaign.js');
  const read = (path: string): SavedCampaign => ({ ...readCampaign(path), path });
  const others = namesIn(folder).flatMap((name) => {
    const path = joinPath(folder, name);
    const found = name.endsWith(EXTENSION) ? peek(path) : null;
    return found === null ? [] : [{ ...found, path, difference: differenceBeyondRules(file.key, found.key) }];
  });
  const [longest] = others
    .filter(({ key, reads = {} }) => differenceFrom(file.key, key) === null && changedFiles(reads).length === 0)
    .sort((a, b) => b.tally.runs - a.tally.runs || Number(b.path === file.path) - Number(a.path === file.path));
  if (longest !== undefined) return read(longest.path);
  if (existsSync(file.path)) {
    const found = read(file.path);
    const difference = differenceBeyondRules(file.key, found.key);
    if (difference === null) return found;
    throw new UsageError('resume', `cannot resume: ${file.path} ${difference}`, START_AGAIN);
  }
  const matching = others.filter(({ difference }) => difference === null);
  const same = matching.find(({ key }) => !isEarlier(key)) ?? matching[0];
  if (same !== undefined) return read(same.path);

  const none = `cannot resume: no matching campaign in ${folder}`;
  const closest = others.toSorted((a, b) => closeness(file.key, b.key) - closeness(file.key, a.key))[0];
  if (closest === undefined) throw new UsageError('resume', none, START_AGAIN);
  const { scenario } = closest.key;
  const hint = scenario === file.key.scenario ? START_AGAIN : `name ${scenario} to resume it, or ${START_AGAIN}`;
  throw new UsageError('resume', `${none}; ${closest.path} ${closest.difference}`, hint);
}

/** A campaign of earlier rules is started again, so neither its release nor its code has to match. */
function differenceBeyondRules(wanted: CampaignKey, found: CampaignKey): string | null {
  if (!isEarlier(found)) return differenceFrom(wanted, found);
  const { code: _, ...expected } = wanted;
  const { code: __, ...saved } = found;
  return differenceFrom(expected, { ...saved, version: wanted.version, runtimeVersion: wanted.runtimeVersion });
}

/** A protocol's short name may select another of its scenarios than it did when the campaign was saved. */
function closeness(wanted: CampaignKey, { scenario }: CampaignKey): number {
  if (scenario === wanted.scenario) return 2;
  return Number(scenario.split('/')[0] === wanted.scenario.split('/')[0]);
}

/**
 * Reports a campaign of earlier rules, and moves its file out of the way of the new one. Runs of different rules are never
 * added up.
 *
 * @returns the repros of its failures. The first one of each property is searched for again if its run now passes.
 */
export async function retireCampaign(saved: SavedCampaign, file: CampaignFile, task: Task): Promise<Repro[]> {
  const { log } = task;
  const { runs, failures } = saved.tally;
  const kept = saved.path === file.path ? keepAside(saved.path) : saved.path;
  log(
    `The saved campaign has ${counted(runs, 'run')} and ${counted(failures.length, 'failure')}, under the rules of ` +
      `splitbrain ${saved.key.version}. It is kept in ${kept}, and this campaign starts again.`,
  );
  for (const { seed, property } of failures) log(`  seed ${seed}: ${property}`);
  const { readRepro } = await import('../../../analysis/diagnosis/repro/repro.js');
  const { reproText } = await import('../../../analysis/diagnosis/repro/repro-text.js');
  // The reader of repros converts their spellings.
  const repros = failures.flatMap(({ repro }) => (repro === null ? [] : readRepro(reproText(repro), kept)));
  const current: Repro[] = [];
  for (const repro of repros) {
    const isFirst = repros.find(({ property }) => property === repro.property) === repro;
    current.push(isFirst ? await withTodaysRules(repro, task) : repro);
  }
  return current;
}

/** Returns a run that shows a saved failure under today's rules, as `replay` finds it, or else the saved run. */
async function withTodaysRules(repro: Repro, task: Task): Promise<Repro> {
  const { findAgain } = await import('./search-again.js');
  const { executor, signal } = task;
  // The campaign repeats the saved run, and then reports a runaway handler or a plan that no longer fits.
  const outcome = await executor.submit({ kind: 'variation', repro }, { signal }).catch(() => null);
  if (outcome === null || outcome.failure?.property === repro.property) return repro;
  const { failures } = await findAgain(repro, undefined, task);
  return failures.find(({ property }) => property === repro.property)?.repro ?? repro;
}
