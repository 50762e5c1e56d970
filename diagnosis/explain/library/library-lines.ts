import { getOrInsert } from '../../../collections/maps.js';
import type { ProbedLine } from '../../../engine/stack-frames.js';
import { runRepro } from '../../repro/run-repro.js';
import type { Focus } from '../data-flow/source-position.js';
import type { FailingRepro } from '../suspect.js';
import type { LibrarySteps } from './library-steps.js';

/** The interest of a line that runs in one step only. A protocol's rules are mostly comparisons of two variables. */
const WEIGHT = { comparison: 4, write: 2, taken: 1, notTaken: 0.2 } as const;

/** The conditions and assignments that each step of a library has run, from a repetition of the run with probes. */
export class LibraryLines {
  private readonly bySteps = new Map<number, Map<string, ProbedLine>>();
  /** The number of steps that have run each line with the same outcome. */
  private readonly counts = new Map<string, number>();
  private hasLibraryFile = false;

  constructor({ scenario, repro, failed, options }: FailingRepro, steps: LibrarySteps) {
    const onLine = (event: number, line: ProbedLine): void => {
      // A document is read outside any step.
      if (event > 0 && event <= steps.last) this.add(steps.ownerOf(event).id, line);
    };
    const host = { ...options.host, onLine };
    const { result } = runRepro(scenario, repro, { host, trace: 'events', evidence: false, warnings: false });
    // Code that reads the text of its own functions may run differently with probes.
    if (result.digest !== failed.result.digest) this.bySteps.clear();
  }

  get isEmpty(): boolean {
    return this.bySteps.size === 0;
  }

  /** Returns a step's lines, starting with those that set it apart from other steps. Among equals, the latest is first. */
  of(step: number, { isSelection = false, isGuard = false }: Focus = {}): ProbedLine[] {
    const lines = [...(this.bySteps.get(step)?.values() ?? [])].filter(
      ({ isAdapter }) => !isAdapter || !this.hasLibraryFile,
    );
    if (isGuard) return lines.filter(({ outcome }) => outcome !== 'write').reverse();
    // A condition with both outcomes is in a loop. A test for equality there usually skips the node itself in a broadcast.
    const isInLoop = (line: ProbedLine): boolean =>
      line.outcome !== 'write' && this.bySteps.get(step)!.has(keyOf({ ...line, outcome: !line.outcome }));
    const scoreOf = (line: ProbedLine): number =>
      (isInLoop(line) && !line.isOrdering ? WEIGHT.notTaken : weightOf(line)) / this.counts.get(keyOf(line))!;
    const ranked = lines.reverse().sort((a, b) => scoreOf(b) - scoreOf(a));
    return isSelection ? [...ranked.filter(isInLoop), ...ranked.filter((line) => !isInLoop(line))] : ranked;
  }

  private add(step: number, line: ProbedLine): void {
    const lines = getOrInsert(this.bySteps, step, () => new Map<string, ProbedLine>());
    const key = keyOf(line);
    if (!lines.has(key)) this.counts.set(key, (this.counts.get(key) ?? 0) + 1);
    lines.set(key, line);
    this.hasLibraryFile ||= !line.isAdapter;
  }
}

function keyOf({ file, line, outcome }: ProbedLine): string {
  return `${file}:${line} ${outcome}`;
}

function weightOf({ comparisons, outcome }: ProbedLine): number {
  if (outcome === 'write') return WEIGHT.write;
  return (outcome ? WEIGHT.taken : WEIGHT.notTaken) + comparisons * WEIGHT.comparison;
}
