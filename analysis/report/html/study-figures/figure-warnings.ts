import type { ServiceWarning, StudyMetric, StudyWarning } from '../../json/study-report.js';
import { configurationText } from '../configuration-text.js';
import { labelsOf, type Configured } from './labels.js';

/** A figure shows either the time in service, or the requests with their latency and throughput. */
export type FigureSubject = 'service' | 'requests';

interface Caution {
  readonly subjects: readonly FigureSubject[];
  readonly says: string;
}

/** The warnings that a figure repeats, because it may be cited without its report. */
const CAUTIONS: Readonly<Partial<Record<StudyWarning['kind'], Caution>>> = {
  unanswered: { subjects: ['requests'], says: 'requests that were still waiting at the end are left out' },
  'hidden-outages': { subjects: ['service'], says: 'shorter outages are not counted' },
  'exceeds-quorum': { subjects: ['service'], says: 'the uptime exceeds the time with a quorum' },
  'skipped-loss': { subjects: ['service'], says: 'time with message loss is estimated from samples' },
  undecided: { subjects: ['service', 'requests'], says: 'the result is undecided' },
  stopped: { subjects: ['service', 'requests'], says: 'service stopped until the end' },
};

const NAMED_MAX = 3;

export function subjectOf({ name, table }: StudyMetric): FigureSubject | undefined {
  if (name === 'unanswered') return undefined;
  if (table === undefined) return name === 'silence' ? 'service' : 'requests';
  return table === 'service' ? 'service' : undefined;
}

/** Returns a sentence for each warning that affects a figure of these configurations. */
export function warningNote(
  warnings: readonly StudyWarning[],
  subject: FigureSubject | undefined,
  rows: readonly Configured[],
): string {
  const labels = labelsOf(rows);
  const sentences = warnings.flatMap((warning) => {
    if (warning.kind === 'offered-load') return [];
    const caution = warning.kind === 'run-warning' ? cautionOfRuns(warning) : CAUTIONS[warning.kind];
    const affected = labels.filter((_, i) => warning.configurations.includes(configurationText(rows[i]!)));
    if (subject === undefined || !caution?.subjects.includes(subject) || affected.length === 0) return [];
    const more = affected.length > NAMED_MAX ? `; and ${affected.length - NAMED_MAX} more` : '';
    const scope = affected.length === rows.length ? '' : ` (${affected.slice(0, NAMED_MAX).join('; ')}${more})`;
    return ` Warning${scope}: ${caution.says}.`;
  });
  return [...new Set(sentences)].join('');
}

function cautionOfRuns({ ofRun }: ServiceWarning): Caution {
  const says = ofRun === 'queue' ? 'a queue kept growing' : `runs had the warning ${ofRun}`;
  return { subjects: ['service', 'requests'], says };
}
