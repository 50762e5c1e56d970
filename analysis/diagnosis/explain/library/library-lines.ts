import { getOrInsert } from '../../../../base/maps.js';
import type { ProbedLine } from '../../../../base/stack-frames.js';
import type { Focus } from '../data-flow/source-position.js';
import type { Step } from '../record/run-record.js';
import type { LibrarySteps } from './library-steps.js';

/** The interest of a line that runs in one step only. A protocol's rules are mostly comparisons of two variables. */
const WEIGHT = { comparison: 4, write: 2, taken: 1, notTaken: 0.2 } as const;

/** Collects the distinct lines that probes report in each event of a run. */
export class ProbedLines {
  readonly byEvent = new Map<number, Map<string, ProbedLine>>();

  readonly onLine = (event: number, line: ProbedLine): void => {
    getOrInsert(this.byEvent, event, () => new Map<string, ProbedLine>()).set(`${keyOf(line)} ${line.code}`, line);
  };
}

/** The conditions and assignments that each step of a library has run. */
export class LibraryLines {
  private readonly bySteps = new Map<number, Map<string, ProbedLine>>();
  /** The number of steps that have run each line with the same outcome. */
  private readonly counts = new Map<string, number>();
  private hasLibraryFile = false;

  constructor(
    private readonly probed: ProbedLines,
    private readonly steps: LibrarySteps,
  ) {
    for (const [event, lines] of probed.byEvent) {
      // A document is read outside any step.
      if (event > 0 && event <= steps.last) for (const line of lines.values()) this.add(steps.ownerOf(event).id, line);
    }
  }

  get isEmpty(): boolean {
    return this.bySteps.size === 0;
  }

  /** Returns a step's lines, starting with those that set it apart from other steps. Among equals, the latest is first. */
  of(step: number, { isSelection = false, isGuard = false }: Focus = {}): ProbedLine[] {
    const lines = this.ofLibrary(this.bySteps.get(step)?.values() ?? []);
    if (isGuard) return lines.filter(({ outcome }) => outcome !== 'write').reverse();
    // A condition with both outcomes is in a loop. A test for equality there usually skips the node itself in a broadcast.
    const isInLoop = (line: ProbedLine): boolean =>
      line.outcome !== 'write' && this.bySteps.get(step)!.has(keyOf({ ...line, outcome: !line.outcome }));
    const scoreOf = (line: ProbedLine): number =>
      (isInLoop(line) && !line.isOrdering ? WEIGHT.notTaken : weightOf(line)) / this.counts.get(keyOf(line))!;
    const ranked = lines.reverse().sort((a, b) => scoreOf(b) - scoreOf(a));
    return isSelection ? [...ranked.filter(isInLoop), ...ranked.filter((line) => !isInLoop(line))] : ranked;
  }

  /** Returns an event's first assignment that matches a pattern, or else its first such condition that held. */
  mentioning(event: number, pattern: RegExp): ProbedLine | undefined {
    const lines = this.ofLibrary(this.probed.byEvent.get(event)?.values() ?? []);
    const matching = lines.filter(({ code = '' }) => pattern.test(code));
    return matching.find(({ outcome }) => outcome === 'write') ?? matching.find(({ outcome }) => outcome);
  }

  /** Joins each step with the completions of its file calls, and adds their lines. */
  fold(all: readonly Step[]): Step[] {
    return Array.from(Map.groupBy(all, ({ event }) => this.steps.ownerOf(event.id).id).values(), (parts) => {
      const lines = new Map(parts.flatMap(({ event }) => [...(this.probed.byEvent.get(event.id) ?? [])]));
      return { ...parts[0]!, sends: parts.flatMap(({ sends }) => sends), lines: this.ofLibrary(lines.values()) };
    });
  }

  private ofLibrary(lines: Iterable<ProbedLine>): ProbedLine[] {
    return [...lines].filter(({ isAdapter }) => !isAdapter || !this.hasLibraryFile);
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
