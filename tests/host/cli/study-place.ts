import { readFileSync } from 'node:fs';
import type { z } from 'zod';
import { expect } from 'vitest';
import { studyShape } from '../../../analysis/report/json/study-report.js';
import { Workplace } from './workplace.js';

export type StudyJson = z.infer<typeof studyShape>;

/** A folder in which each study is `x.yaml`. */
export class StudyPlace extends Workplace {
  async study(keys: string, expectedStatus = 0): Promise<StudyJson> {
    this.write('x.yaml', `name: x\n${keys}`);
    const { stdout, stderr, status } = await this.run(['study', 'x.yaml', '--json']);
    expect(status, stderr).toBe(expectedStatus);
    return studyShape.parse(JSON.parse(stdout));
  }

  output(file: string): string {
    return readFileSync(this.path(`x/${file}`), 'utf8');
  }
}

/** Returns the means of each configuration, by metric. */
export function meansOf({ scenarios }: StudyJson): Record<string, number | null>[] {
  return scenarios.map(({ estimates }) =>
    Object.fromEntries(Object.entries(estimates).map(([name, estimate]) => [name, estimate?.mean ?? null])),
  );
}
