import { lcovText } from '../../../analysis/report/exports/lcov.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import { coverageReport } from '../../../analysis/report/json/coverage-report.js';
import type { CampaignTally } from '../../../analysis/search/fuzz/campaign-tally.js';
import { writeOutput } from '../../output/write-output.js';
import type { CampaignFolder } from './campaign-folder.js';
import type { Shard } from './campaign-key.js';
import { joinPath } from '../../../base/node/native-paths.js';

/**
 * If runs have measured their code coverage, writes the lcov file and returns the field for their report.
 *
 * @param shard becomes part of the file's name, because shards may share a folder
 */
export function coverageOfCampaign(
  { code }: Pick<CampaignTally, 'code'>,
  folder: CampaignFolder,
  shard?: Shard,
): Pick<FuzzReport, 'coverage'> {
  if (code === undefined) return {};
  const file = joinPath(folder.path, shard === undefined ? 'lcov.info' : `lcov-${shard.shard + 1}-of-${shard.of}.info`);
  const problem =
    code.files.length > 0 ? folder.attempt(() => writeOutput(file, [lcovText(code)], { kind: 'coverage' })) : 'empty';
  return { coverage: coverageReport(code, problem === undefined ? file : null) };
}
