import { z } from 'zod';
import { count, notChecked, strings, verdict } from './fields.js';

const limit = count.nullable().describe('Null means no limit');
const reduction = z.object({ used: z.boolean(), reason: z.string().optional() });

const search = z.object({
  bounds: z.object({
    nodes: count,
    clients: count,
    requests: count,
    attempts: count,
    faults: limit,
    faultKinds: strings,
    timeouts: limit,
    messages: limit,
    ticks: limit,
    choices: count,
  }),
  scenarioNodes: count.describe('The number of nodes in the scenario, from which `bounds.nodes` may differ'),
  transport: z
    .enum(['datagram', 'connection'])
    .describe('With connections, the bound on messages applies to each direction of each'),
  stopped: z.enum(['exhausted', 'counterexample', 'states', 'memory', 'time', 'aborted']),
  states: count.describe('The number of distinct states, after reductions'),
  transitions: count,
  depth: count,
  seconds: z.number(),
  cutOff: z.record(z.string(), count).describe('The number of steps that each bound excluded'),
  collisionProbability: z.number().describe('An upper estimate of the probability that two states had the same hash'),
  symmetry: reduction,
  partialOrder: reduction,
  checked: strings,
  notChecked,
  vacuous: strings.describe('The properties in notChecked that had nothing to check in any state'),
  assumptions: strings,
  caveats: strings.describe('Everything that the search sampled or held fixed, apart from its bounds'),
  obstacles: strings.describe('The reasons why a search without a violation proves nothing'),
  needsClock: z
    .literal(true)
    .optional()
    .describe('Handlers read clocks that stand still, and the protocol declares neither clock nor untimed'),
  unreached: z
    .object({ handlers: strings, messages: strings, timers: strings, goals: strings })
    .describe('The parts of the protocol that no step within the bounds used'),
  marks: strings.describe('The marks that some step recorded'),
  sampled: strings.describe('The random choices of which only some values were tried'),
  completedRequest: z.boolean().describe('True if a request completed successfully in some state'),
  growing: strings.describe('If the search did not finish, the fields that kept growing'),
});

const counterexample = z.object({
  kind: z.enum(['safety', 'deadlock', 'liveness']),
  property: z.string(),
  message: z.string(),
  steps: strings,
  cycle: strings.describe('For liveness, the steps that repeat forever after `steps`'),
  repro: z.string().optional().describe('The repro file. Absent if the engine did not confirm the counterexample'),
  small: z.string().optional().describe('The minimized repro, if it is shorter'),
  sample: z
    .object({ seed: z.string(), strategy: z.string() })
    .optional()
    .describe('The deep sample that found the violation. It is not within `bounds`, and `steps` is empty'),
  earlyTimer: z.string().optional().describe('The timer that has to fire earlier than its duration allows'),
  unconfirmed: z.string().optional().describe('The reason why the engine did not reproduce the counterexample'),
});

export const exploreShape = search.extend({
  scenario: z.string(),
  bug: z.string().optional(),
  from: z
    .object({
      repro: z.string(),
      event: count,
      violates: z
        .string()
        .optional()
        .describe('The property that the repro itself violates, if the search found nothing'),
    })
    .optional()
    .describe('The run that the search continued'),
  verdict,
  summary: z.string().describe('The result in one sentence'),
  counterexample: counterexample.optional(),
  violations: z
    .array(counterexample.extend({ bounds: search.shape.bounds }))
    .optional()
    .describe('With --keep-going, each distinct violation once, including `counterexample`'),
  continued: search.optional().describe('With `violations`, the largest search that looked for others and found none'),
  smaller: z
    .array(search)
    .optional()
    .describe('If the default bounds did not finish, the largest other searches that did'),
  unfinished: search.optional().describe('A search with larger bounds that was started afterwards and did not finish'),
  samples: z
    .object({
      seeds: count,
      events: count,
      seconds: z.number(),
      otherViolations: z
        .array(z.object({ property: z.string(), message: z.string(), repro: z.string() }))
        .optional()
        .describe('Violations under faults that the scenario has not asked for, which do not decide the verdict'),
    })
    .optional()
    .describe("The random runs at the scenario's real size that followed the exhaustive searches"),
  lacksSamples: z.literal(true).optional().describe('The time ended before enough of those runs had been made'),
  whyUndecided: z.string().optional().describe('The reason why a search that has finished is undecided'),
  defaultsNotReached: z.record(z.string(), count).optional().describe('The default bounds that exceed `bounds`'),
  oldCheckpoint: search
    .pick({ bounds: true, transport: true })
    .partial()
    .extend({
      file: z.string(),
      version: count,
      nodes: count.optional(),
      states: count,
      transitions: count,
      depth: count,
    })
    .optional()
    .describe('A checkpoint of another build, which was kept but not continued. Version 1 does not store its bounds'),
  checkpoint: z.string().optional().describe('The file from which --resume continues'),
  interrupted: z.boolean(),
});

/** The output of `splitbrain explore --json`. */
export type ExploreReport = z.infer<typeof exploreShape>;
/** One search with fixed bounds. */
export type SearchReport = z.infer<typeof search>;
