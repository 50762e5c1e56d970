import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Repro, SeedOutcome } from '../../search/index.js';
import { reproText } from '../../search/repro/repro-text.js';
import { reproYaml } from '../../search/repro/repro-yaml.js';
import type { CampaignFolder } from './campaign-folder.js';
import { isYaml, writeNew, writeWhole } from '../files/files.js';

export interface SavedFailure extends SeedOutcome {
  readonly file: string;
  /** Why there is no such file. */
  readonly unwritten?: string;
}

/** Keeps the repro of each failure of a campaign from the moment that it is found, so that nothing is lost however the campaign ends. */
export class ReproFiles {
  private readonly saved = new Map<SeedOutcome, SavedFailure>();

  /** @param name what all files are named after */
  constructor(
    private readonly folder: CampaignFolder,
    private readonly name: string,
    private readonly ending: '.json' | '.yaml' = '.json',
  ) {}

  /** @returns the failure with its file; one that could not be written is tried again */
  save(failure: SeedOutcome): SavedFailure {
    const known = this.saved.get(failure);
    if (known !== undefined && known.unwritten === undefined) return known;
    const file = join(this.folder.path, `${this.name}-${namePart(failure.seed)}${this.ending}`);
    const saved = { ...failure, ...this.write(file, failure.repro!) };
    this.saved.set(failure, saved);
    return saved;
  }

  write(file: string, repro: Repro): Pick<SavedFailure, 'file' | 'unwritten'> {
    let written = file;
    const unwritten = this.folder.attempt(() => (written = writeAside(file, repro)));
    return unwritten === undefined ? { file: written } : { file, unwritten };
  }
}

/**
 * Writes a repro under this name, or under the next that is free: `a.json`, `a-2.json`, … A file that has other content is another failure,
 * or one that a person has edited, and stays.
 *
 * @returns the name
 */
export function writeAside(file: string, repro: Repro): string {
  const text = fileText(repro, file);
  for (let n = 1; ; n++) {
    const name = n === 1 ? file : file.replace(/(\.\w+)?$/, `-${n}$1`);
    // The same campaign may run a second time, and write the same file just now.
    if (contentOf(name) === text || writeNew(name, text) || contentOf(name) === text) return name;
  }
}

/** Writes a repro as its name asks for: YAML for `.yaml`, otherwise JSON. */
export function writeRepro(file: string, repro: Repro): void {
  writeWhole(file, [fileText(repro, file)]);
}

function fileText(repro: Repro, file: string): string {
  return isYaml(file) ? reproYaml(repro, schemaFrom(dirname(file))) : reproText(repro);
}

/** The way to the schema of repros. Undefined where it leaves the project, and would hold on this machine alone. */
function schemaFrom(folder: string): string | undefined {
  const schema = fileURLToPath(new URL('../../docs/schema/repro.schema.json', import.meta.url));
  const isWithin = (path: string): boolean => !relative(process.cwd(), path).startsWith('..');
  return isWithin(schema) && isWithin(folder) ? relative(folder, schema).replaceAll('\\', '/') : undefined;
}

/** Where the small repro of a failure goes: `a.json` becomes `a-small.json`. */
export function shrunkName(file: string, ending?: '.yaml'): string {
  const [, name = file, own = ''] = /^(.*?)(?:-small)?(\.\w+)?$/s.exec(file) ?? [];
  return `${name}-small${ending ?? own}`;
}

/** File systems take names of 255 bytes; numbers and endings come behind these parts. */
const PART_MAX = 100;

/** A text as a part of a file's name. */
export function namePart(text: string): string {
  const name = text.replace(/[^\w-]+/g, '-');
  if (name.length <= PART_MAX) return name;
  return `${name.slice(0, PART_MAX - 9)}-${createHash('sha256').update(text).digest('hex').slice(0, 8)}`;
}

function contentOf(file: string): string | null {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return null;
  }
}
