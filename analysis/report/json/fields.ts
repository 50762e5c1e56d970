import { z } from 'zod';
import { REACH_DIMENSIONS, SCALE_METRICS } from '../../../harness/reach/reach.js';
import { CELL_STATUSES } from '../../../harness/fields/finding-kinds.js';
import { WARNING_KINDS } from '../../../harness/wording/warning.js';
import { COVERAGE_CODES } from '../../../engine/trace/coverage-codes.js';

/* Fields that several reports share. */

/** A read-only array. */
export function listOf<Item extends z.ZodType>(item: Item): z.ZodReadonly<z.ZodArray<Item>> {
  return z.array(item).readonly();
}

/** A read-only array of objects with these fields. */
export function objects<Fields extends z.ZodRawShape>(fields: Fields) {
  return listOf(z.object(fields));
}

export const strings = listOf(z.string());
export const micros = z.int().min(0).describe('Microseconds of virtual time');
export const count = z.int().min(0);
export const verdict = z.enum(['ok', 'violation', 'undecided']);
export const digest = z
  .string()
  .regex(/^[0-9a-f]{16}$/)
  .describe('A hash of everything that happened in the run. Identical runs have identical digests');
export const marks = z.record(z.string(), count).describe('How many times each mark was reached');

export const signature = z.object({
  faults: strings.describe('The kinds of fault that the failure needs, each with its nodes'),
  lines: objects({ file: z.string(), line: count }).describe('The suspect lines, with the most suspect first'),
});

export const stack = objects({
  function: z.string().optional(),
  file: z.string(),
  line: count,
  column: count,
}).describe('If protocol code threw, its stack frames, innermost first');

export const violation = z.object({
  kind: z.enum(['safety', 'final-state', 'service', 'symptom', 'determinism']),
  property: z.string().describe('The invariant or consistency level that was violated'),
  message: z.string(),
  time: micros.optional(),
  node: z.string().optional(),
  part: z.string().optional().describe('In a composed system: the part whose invariant or boundary is concerned'),
  event: count.optional().describe('The trace event at which the violation was detected'),
  evidence: z.unknown().optional(),
  stack: stack.optional(),
  commits: objects({ time: count, lsn: z.string(), statement: z.string() })
    .optional()
    .describe('The acknowledged commits that a failover has lost'),
  details: z
    .array(z.string())
    .readonly()
    .optional()
    .describe('Further sentences, such as the goroutines in a deadlock'),
  witnesses: listOf(count).optional().describe('The events by which the nodes of an inside condition entered or left'),
  diagnosis: z.string().optional().describe('For a liveness violation: what is stuck, or when service resumed'),
  cause: z.string().optional().describe('Equal for violations of one property that have the same cause'),
});

const warning = {
  isQuestion: z.literal(true).optional().describe('The result is undecided until the scenario answers this'),
  kind: z.enum(WARNING_KINDS),
  message: z.string(),
  cause: z.string().describe('Equal for warnings that have the same cause'),
};

export const warnings = objects({
  ...warning,
  ...violation.pick({ node: true, part: true, time: true, stack: true, commits: true }).shape,
})
  .optional()
  .describe('Everything that went wrong without a fault to excuse it. Absent if there is nothing');

/** A repro is fully validated when it is replayed. */
export const storedRepro = z.looseObject({ format: z.string(), scenario: z.string(), seed: z.string() });

export const warnedRuns = objects({
  ...warning,
  runs: count,
  first: z.string().describe('The seed of the first such run'),
  repro: storedRepro.describe('A repro of that run, in which the warning is a violation'),
  file: z.string().optional().describe('The path of that repro, if it was written to a file'),
})
  .optional()
  .describe('The warnings of the runs that passed, by cause. Absent if there are none');

export const requestMatrix = z
  .object({
    requests: strings,
    cells: objects({
      requests: strings.describe('Two concurrent requests, or the one that had the fault'),
      fault: z.string().optional(),
      points: count.optional().describe('The number of points at which a round injects the fault'),
      experiments: count,
      worst: z
        .object({
          status: z.enum(CELL_STATUSES),
          kind: z.string().optional().describe('The kind of finding or of warning, or the violated property'),
          message: z.string().optional(),
          repro: storedRepro.extend({ file: z.string().optional() }),
        })
        .optional(),
    }).describe('A pair that was not tried has no cell'),
  })
  .optional()
  .describe('With model: self, the worst result of each pair of requests, and of each request with each kind of fault');

export const stalledRuns = objects({
  reason: z.string(),
  runs: count,
  first: z.string().describe('The seed of the first such run'),
})
  .optional()
  .describe('The runs that passed although a kind of request or a part stalled. Absent if there are none');

export const coverageCode = z
  .enum(COVERAGE_CODES)
  .optional()
  .describe('The kind of an entry that can bear on the outcome. Unlike the reason, it keeps its spelling');

export const notChecked = objects({ check: z.string(), reason: z.string(), code: coverageCode }).describe(
  'Checks that were disabled or had no data to examine',
);

export const outsideState = z
  .object({
    message: z.string(),
    variables: objects({ name: z.string(), file: z.string().optional(), line: count.optional() }).describe(
      'The variables that handlers changed in a run that differs. Some of them may be harmless',
    ),
  })
  .optional()
  .describe("Present if runs differ when each node and restart has its own instance of the user's modules");

export const doubtedInvariants = objects({
  invariant: z.string(),
  wasSeenToFail: z.boolean().describe('False if it objected to no altered state. It is then not listed as checked'),
  violation: z.string().optional().describe('Its message about a state of an extra run that was not altered'),
  missingFields: strings.describe('The fields that it read and that no node had'),
  misspellings: objects({ field: z.string(), value: z.string(), actual: z.string() })
    .optional()
    .describe('The values that it looks for and that no node had, each with the similar value that occurred'),
  unfilledMemory: strings.optional().describe('The maps and sets in its memory that it consults but never fills'),
  reads: objects({ field: z.string(), values: strings }).describe('The other fields that it read, with some values'),
})
  .optional()
  .describe('The invariants that passed, but may be unable to fail. They change no verdict. Absent if there are none');

export const assumes = listOf(
  z.object({
    fault: z.string().describe('The name of the fault, such as tornWrites'),
    assumes: z.string().describe('The statement on which the result relies'),
    setting: z.string().describe('The key of a scenario that claims or denies the fault'),
  }),
)
  .optional()
  .describe('The faults that real systems meet and that apply to this one, but that no run has had');

const reachSets = z.partialRecord(z.enum(REACH_DIMENSIONS), strings);

export const reach = z
  .object({
    runs: count.describe('The number of runs that recorded their reach'),
    possible: reachSets.describe(
      'The requests, faults and nodes that the scenario has or its fault model allows, and a few facts about the scenario',
    ),
    done: reachSets.describe('The values that occurred in at least one run'),
    scale: z.partialRecord(z.enum(SCALE_METRICS), count).describe('The highest value of each metric in one run'),
    isBuiltIn: z.boolean().optional().describe('True if the scenario is built in, so that no gap advises editing it'),
  })
  .optional()
  .describe('The data from which the gaps in notChecked are computed. Absent if no run recorded it');

const covered = z.object({ total: count, ran: count });
const codeCoverage = z.object({
  runs: count.describe('The number of runs that were measured'),
  lcov: z.string().nullable().describe('The path of the lcov file, or null if none was written'),
  files: strings.describe("The user's source files that were loaded"),
  functions: covered,
  branches: covered.describe('Each arm of an if, a switch, a conditional or a logical expression counts'),
  lines: covered,
  missedFunctions: objects({ file: z.string(), line: count, name: z.string() }),
  missedBranches: objects({ file: z.string(), line: count, type: z.string(), arm: count }).describe(
    'The arms that were never taken, of the branches that were evaluated',
  ),
});

export const coverage = codeCoverage.optional().describe("With --coverage, the parts of the user's code that ran");
export type CoverageReport = z.infer<typeof codeCoverage>;
