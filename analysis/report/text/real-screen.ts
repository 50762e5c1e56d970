import { legible } from '../../../checkers/report/legible.js';
import type { RealAttempt, RealReport } from '../json/real-report.js';
import { many, paragraph, prose, wrapped } from './layout.js';
import type { Terminal } from './terminal.js';

const SIGNS = { confirmed: ['✗', 'red'], 'not-reproduced': ['?', 'magenta'], inconclusive: ['?', 'magenta'] } as const;
const OUTCOME_LABELS = { same: 'failed', different: 'other', undecided: 'undecided' } as const;

/** Formats the result of `replay --real`. */
export function realScreen(report: RealReport, terminal: Terminal): string {
  const { scenario, verdict, property, failed, runs, processes, simulatedNodes, notApplied } = report;
  const [sign, colour] = SIGNS[verdict];
  const rate = `${property ?? 'a check'} failed in ${failed} of ${many(runs, 'run')} on real processes`;
  const hostsOf = (program: string): string[] => Object.keys(processes).filter((host) => processes[host] === program);
  const programs = [...new Set(Object.values(processes))].map((name) => `${name} (${hostsOf(name).join(' ')})`);
  return [
    `${terminal.paint(colour, sign)} ${scenario}   ${verdict.replace('-', ' ')}: ${rate}`,
    ...wrapped('real', [...programs, `Node ${report.nodeVersion}`], terminal),
    ...wrapped('simulated', ['the network', ...simulatedNodes], terminal),
    ...(['same', 'different', 'undecided'] as const).flatMap((outcome) => outcomeLines(report, outcome, terminal)),
    ...notApplied.flatMap(({ what, why, runs: count }, i) =>
      prose(
        i === 0 ? 'not applied' : '',
        legible(`${what}${count < runs ? `, in ${many(count, 'run')}` : ''}: ${why}`),
        terminal,
      ),
    ),
    ...report.files.flatMap((file) => prose('wrote', file, terminal)),
    ...remarks(report).flatMap((remark) => paragraph(remark, 2, terminal)),
  ].join('\n');
}

/** Shows the first run with an outcome, and counts the others. */
function outcomeLines(
  { attempts }: RealReport,
  outcome: Exclude<RealAttempt['outcome'], 'passed'>,
  terminal: Terminal,
) {
  const matching = attempts.filter((attempt) => attempt.outcome === outcome);
  if (matching.length === 0) return [];
  const count = matching.length === 1 ? '1 run' : `${matching.length} runs, such as`;
  return prose(OUTCOME_LABELS[outcome], `${count}: ${legible(matching[0]!.message ?? '')}`, terminal);
}

function remarks({ verdict, failsInSimulation }: RealReport): string[] {
  if (!failsInSimulation) return ['In the simulator, this check does not fail.'];
  if (verdict === 'confirmed') return [];
  return verdict === 'inconclusive'
    ? ['This does not refute the failure, because the real runs differed from the repro as listed above.']
    : ['Every fault was applied. The failure may need a timing that is rare on real processes: try more --runs.'];
}
