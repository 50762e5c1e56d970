import { createHash } from 'node:crypto';
import { existsSync, lstatSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { z } from 'zod';
import { TO_DO } from '../../../harness/check/to-do.js';
import { namesIn, readText, shown, textIfReadable } from '../../input/files/files.js';
import { removeIfExists } from '../../output/partial-file.js';
import { writeOutput } from '../../output/write-output.js';
import { DEFAULT_MODE } from '../../../base/node/private-output.js';
import { FOLDER } from './draft.js';
import type { Project } from './project.js';

export const SCENARIO = 'scenario.yaml';
export const CLIENT = 'client.mjs';
export const GO_CLIENT = 'client.go';
/** These capture the 2 of `scenario-2.yaml`, and the second also that of `client-2.mjs`. */
const SCENARIO_NUMBER = /^scenario-([1-9]\d?)\.yaml$/;
const FILE_NUMBER = /^(?:scenario|client)-([1-9]\d?)\./;
/** A cluster's scenario names its client in a comment. */
const STARTER_CLIENT = /^# client: (\S+)$/m;
const CHECKSUM_DIGITS = 12;

const mapping = z.record(z.string(), z.unknown()).catch({});
/** The fields in which a user removes obstacles. The trial reports the errors of an invalid scenario. */
const editsSchema = z.object({
  nodes: z.array(z.string()).catch([]),
  programs: z.string().catch(''),
  client: z.string().catch(''),
  env: mapping,
  replace: mapping,
  notChecked: mapping,
  recording: z.unknown().optional(),
});

/** The folder `splitbrain` of a project. Only an unedited failed attempt is ever replaced, so later files get numbers. */
export class ScenarioFolder {
  readonly written: string[] = [];
  readonly kept: string[] = [];

  constructor(readonly project: Project) {}

  /** The name of the scenario with the highest number, which need not exist. */
  get latestName(): string {
    return numbered(SCENARIO, this.highestNumber(SCENARIO_NUMBER));
  }

  get latestText(): string | undefined {
    const file = this.pathOf(this.latestName);
    return existsSync(file) ? readText(file) : undefined;
  }

  get nextNumber(): number {
    return this.highestNumber(FILE_NUMBER) + 1;
  }

  pathOf(name: string): string {
    return shown(this.project.path(join(FOLDER, name)));
  }

  /** These files are meant to be committed, and have no recorded values. */
  write(name: string, text: string): void {
    const file = this.pathOf(name);
    const isNew = lstatSync(file, { throwIfNoEntry: false }) === undefined;
    if (isNew) writeOutput(file, [text], { ifTaken: 'refuse', mode: DEFAULT_MODE });
    const list = isNew ? this.written : this.kept;
    if (!this.written.includes(file) || list === this.written) list.push(file);
  }

  /** True if the latest scenario and its client are from a failed start, and nobody has edited them. */
  get hasFailedAttempt(): boolean {
    const text = this.latestText ?? '';
    const withoutMark = text.slice(text.indexOf('\n') + 1);
    return text === markedAsFailed(withoutMark, textIfReadable(this.latestClient) ?? '');
  }

  discardFailedAttempt(): void {
    if (!this.hasFailedAttempt) return;
    const scenario = this.pathOf(this.latestName);
    removeIfExists(this.latestClient);
    removeIfExists(scenario);
    if (this.kept.includes(scenario)) this.kept.splice(this.kept.indexOf(scenario), 1);
  }

  private get latestClient(): string {
    const named = STARTER_CLIENT.exec(this.latestText ?? '')?.[1];
    return this.pathOf(named ?? numbered(CLIENT, this.highestNumber(SCENARIO_NUMBER)));
  }

  private highestNumber(pattern: RegExp): number {
    return Math.max(1, ...namesIn(this.project.path(FOLDER)).map((name) => Number(pattern.exec(name)?.[1] ?? 1)));
  }
}

/** Adds a first line by which `discardFailedAttempt` knows a scenario, and notices any edit of it or its client. */
export function markedAsFailed(scenario: string, client: string): string {
  const checksum = createHash('sha256').update(scenario).update(client).digest('hex').slice(0, CHECKSUM_DIGITS);
  return `# The first start failed. init may replace this file and its client, unless you edit one (${checksum}).\n${scenario}`;
}

export function numbered(name: string, number: number): string {
  return number === 1 ? name : name.replace('.', `-${number}.`);
}

/** Lists the to-dos of a scenario, except those with these subjects. */
export function toDosIn(text: string, finished: readonly string[] = []): string[] {
  return Object.entries(editsIn(text).notChecked).flatMap(([subject, reason]) =>
    String(reason).startsWith(TO_DO) && !finished.includes(subject)
      ? `${subject}: ${String(reason).slice(TO_DO.length)}`
      : [],
  );
}

export function editsIn(text: string): z.output<typeof editsSchema> {
  try {
    return editsSchema.parse(parse(text, { logLevel: 'error' }));
  } catch {
    return editsSchema.parse({});
  }
}
