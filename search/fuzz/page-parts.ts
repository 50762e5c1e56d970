import type { ScenarioRun, Settings } from '../../scenarios/index.js';
import type { Published } from '../../scenarios/schema/published-schema.js';
import { makeRepro, type Repro } from '../repro/repro.js';
import { reproText } from '../repro/repro-text.js';

/** What a page has beside the events of a run: what the run is about, and the repro by which the page can run it again. */
export interface PageParts {
  readonly about: {
    readonly summary: string;
    readonly teaches?: string;
    readonly published?: Published;
    readonly expected: boolean;
    readonly termName?: string;
  };
  readonly repro: string;
}

/** @param chosen the choices that the run did not draw */
export function pageParts(
  run: ScenarioRun,
  settings: Settings,
  { overrides, others }: Pick<Repro, 'overrides' | 'others'> = {},
): PageParts {
  const { summary, teaches, published, protocol } = run.scenario;
  const about = {
    summary,
    ...(teaches === undefined ? {} : { teaches }),
    ...(published === undefined ? {} : { published }),
    expected: run.expected,
    ...(protocol.termName === undefined ? {} : { termName: protocol.termName }),
  };
  const choices = { ...(overrides === undefined ? {} : { overrides }), ...(others === undefined ? {} : { others }) };
  return { about, repro: reproText({ ...makeRepro(run, settings), ...choices }) };
}
