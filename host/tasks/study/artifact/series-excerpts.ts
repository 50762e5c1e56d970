import { dirname, resolve } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { isMap, parseDocument, visit } from 'yaml';
import { UsageError } from '../../../../base/errors.js';
import { getOrInsert } from '../../../../base/maps.js';
import { readLoadSeries } from '../../../../analysis/failure-logs/load-series.js';
import { isYaml, readText, textIfReadable } from '../../../input/files/files.js';
import type { Excerpts } from './log-excerpts.js';
import { lineOf } from './used-table.js';

type Column = string | undefined;

/** Reduces the recorded loads of a study's scenarios to their times and the columns of values that they name. */
export function seriesExcerpts(scenarios: readonly string[]): Excerpts {
  const columns = new Map<string, Set<Column>>();
  for (const scenario of scenarios.filter(isYaml))
    visit(parseDocument(textIfReadable(scenario) ?? ''), {
      Pair(_, { key, value }) {
        const series = String(key) === 'series' && isMap(value) ? value : undefined;
        const { file, column } = (series?.toJSON() ?? {}) as { readonly file?: string; readonly column?: string };
        if (typeof file === 'string')
          getOrInsert(columns, resolve(dirname(scenario), file), () => new Set()).add(column);
      },
    });
  return new Map(Array.from(columns, ([file, used]) => [file, excerptOf(file, [...used])]));
}

function excerptOf(file: string, columns: readonly Column[]): string | null {
  const seriesIn = (text: string): Map<number, number>[] =>
    columns.map((column) => new Map(readLoadSeries(text, file, { column })));
  try {
    const series = seriesIn(readText(file));
    const times = [...new Set(series.flatMap((samples) => [...samples.keys()]))].sort((a, b) => a - b);
    const rows = times.map((time) => [String(time), ...series.map((samples) => String(samples.get(time) ?? ''))]);
    const headings = ['time', ...columns.map((column) => column ?? 'value')];
    const text = [headings, ...rows].map((cells) => lineOf(cells, ',')).join('');
    return isDeepStrictEqual(seriesIn(text), series) ? text : null;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}
