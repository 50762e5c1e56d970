import { createHash } from 'node:crypto';
import { definedFields } from '../../../base/maps.js';
import type { Repro } from '../../../analysis/diagnosis/index.js';
import type { CampaignFailure } from '../../../analysis/search/fuzz/causes.js';
import { isScript, readText } from '../../input/files/files.js';
import { withLocatedScenario } from '../../input/files/scenario-location.js';
import { urlMask } from '../../workers/passwords.js';
import type { FuzzReport } from '../../../analysis/report/json/campaign-reports.js';
import type { CampaignFolder } from './campaign-folder.js';
import { positionIn, seedSeries, type SeedSeries } from './seeds.js';
import { UsageError } from '../../../base/errors.js';
import type { Executor } from '../../workers/pool/executor.js';
import { joinPath } from '../../../base/node/native-paths.js';
import { FREE_NAME, JSON_REPROS, writeReproAs, type ReproFormat } from './repro-format.js';

export interface SavedFailure extends CampaignFailure {
  readonly file: string;
  /** The reason why the file could not be written. */
  readonly unwritten?: string;
}

type Written = Pick<SavedFailure, 'file' | 'unwritten'>;

/** Writes each failure's repro as soon as it is found, so that it survives even if the campaign is killed. */
export class ReproFiles {
  private readonly saved = new Map<Repro, Written>();

  /**
   * @param name the prefix of all file names
   * @param series the campaign's seeds
   */
  constructor(
    private readonly folder: CampaignFolder,
    private readonly name: string,
    private readonly format: ReproFormat = JSON_REPROS,
    private readonly series: SeedSeries = seedSeries('1'),
  ) {}

  /** Returns the failure with its file name, and with its origin in the repro. If an earlier write failed, it is retried. */
  save(failure: CampaignFailure): SavedFailure {
    const { seed, strategy } = failure;
    const found = failure.repro!;
    const repro = { ...found, origin: { seed, ...definedFields({ strategy, runs: positionIn(this.series, seed) }) } };
    const known = this.saved.get(found);
    const written = known !== undefined && known.unwritten === undefined ? known : this.write(this.pathOf(seed), repro);
    this.saved.set(found, written);
    return { ...failure, repro, ...written };
  }

  /** Returns the report with the path of each warning's repro. */
  withWarningFiles<Report extends Pick<FuzzReport, 'warnings'>>(report: Report): Report {
    const warnings = report.warnings?.map((warning) => {
      const { first, kind, repro } = warning;
      const { file, unwritten } = this.write(this.pathOf(`${first}-${kind}`), repro as unknown as Repro);
      return unwritten === undefined ? { ...warning, file } : warning;
    });
    return warnings === undefined ? report : { ...report, warnings };
  }

  pathOf(seed: string): string {
    return joinPath(this.folder.path, `${this.name}-${namePart(seed)}${this.format.extension}`);
  }

  write(file: string, repro: Repro): Written {
    let written = file;
    const unwritten = this.folder.attempt(() => (written = writeReproAs(this.format, file, repro, FREE_NAME)));
    return unwritten === undefined ? { file: written } : { file, unwritten };
  }
}

/** @throws UsageError if the file is not a valid repro */
export async function readReproFile(file: string): Promise<Repro> {
  // The schema is slow to load, and a campaign without failures never needs it.
  const { readRepro } = await import('../../../analysis/diagnosis/repro/repro.js');
  const { refuseHistory } = await import('../../input/files/refuse-history.js');
  const text = readText(file);
  if (/^.{0,40}"splitbrain-trace"/.test(text))
    throw new UsageError(
      'invalid-repro',
      `${file} is a trace, not a repro`,
      'pass the script or the repro that it was made from',
    );
  refuseHistory(file, text);
  return withLocatedScenario(readRepro(text, file), file);
}

/** Like `readReproFile`, but also turns a script into the repro of its run. */
export async function readReproOrScript(file: string, executor: Executor): Promise<Repro> {
  if (!isScript(file)) return readReproFile(file);
  return (await executor.submit({ kind: 'script-repro', target: file, settings: {}, isStart: false })).repro;
}

/** Returns the file name for a minimized repro: `a.json` becomes `a-small.json`. */
export function shrunkName(file: string, extension?: '.yaml'): string {
  const [, name = file, own = ''] = /^(.*?)(?:-small)?(\.\w+)?$/s.exec(file) ?? [];
  return `${name}-small${extension ?? own}`;
}

/**
 * The maximum length of one part of a file name. A file name consists of two such parts, a counter and an extension,
 * and the whole name must fit in 255 bytes.
 */
const PART_MAX = 100;

/** Makes a string safe for use in a file name. File names are printed, so the password of a URL is left out. */
export function namePart(given: string): string {
  const text = urlMask([given])(given);
  const name = text.replace(/[^\w-]+/g, '-');
  if (name.length <= PART_MAX) return name;
  return `${name.slice(0, PART_MAX - 9)}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
}
