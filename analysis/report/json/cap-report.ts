import { z } from 'zod';
import { count, listOf, micros, objects, strings } from './fields.js';

/* The output of `cap --json`. As in reports.ts, fields may be added but are never removed. */

const answered = z
  .object({ asked: count, ok: z.number().min(0).max(1), failed: z.number().min(0).max(1) })
  .describe('The number of requests, and the fractions that succeeded in time (ok) or returned an error (failed)');
const available = z.object({ reads: answered, writes: answered });

const capRowShape = z.object({
  store: z.string(),
  configuration: z.string(),
  kind: z
    .enum(['store', 'one-shot', 'no data', 'no model'])
    .describe(
      'Only a store has reads, lost writes, uptime, convergence and a PACELC class. The service of the other kinds counts as writes',
    ),
  safety: z.string().describe('The property that was checked: linearizable, or the names of invariants'),
  service: z.string().describe('The end of the sentence "A node is served if it …"'),
  class: z.enum(['AP', 'CP', 'read-only', 'neither', 'inadequate', 'depends on the bound', 'undecided']),
  pacelc: z.string().describe('The PACELC class, such as PC/EC; empty unless the kind is store'),
  noFault: available,
  majority: available.describe('The worst availability on the larger side of any partition, within the time bound'),
  minority: available.describe('The worst availability on the smaller side of any partition, within the time bound'),
  else: z.object({
    class: z.enum(['L', 'C', 'neither', 'undecided']),
    readSlope: z.number().describe('The increase in median read latency, in ms, per ms of delay between nodes'),
    writeSlope: z.number(),
    medians: objects({ delay: micros, reads: micros, writes: micros })
      .optional()
      .describe('The median latencies for each delay between nodes. The slopes are computed from these'),
    refuted: z.boolean(),
  }),
  losses: z.object({ acknowledged: count, lost: count }).nullable(),
  lossesBy: z.string().describe('How lost writes were counted or, if losses is null, why they cannot be counted'),
  cuts: objects({
    cut: z.string(),
    sides: z.string(),
    groups: listOf(strings).describe('The nodes on each side, as in `sides`'),
    all: listOf(available).describe('Availability over all nodes, within 1, 2 and 4 times the time bound'),
    bySide: listOf(available),
    uptimeBySide: listOf(z.number().min(0).max(1).nullable()).describe(
      'The fraction of the time in which each side served any request, in the worst run; null if it had no clients',
    ),
    byNode: listOf(available).describe(
      'The availability of each node in the run with the first seed. The `sides` field describes the same run',
    ),
    verdict: z.enum(['refuted', 'not refuted', 'undecided']),
    operations: count,
    contended: count.describe('Operations sent during the partition for keys that the other side also wrote'),
    evidence: z
      .object({
        seed: z.string(),
        sides: z.string().optional(),
        text: z.string(),
        cause: z.literal('clock skew').optional().describe('Present if the same run passes with perfect clocks'),
      })
      .nullable(),
    converged: micros
      .nullable()
      .describe(
        'The time from the end of the partition until the nodes agreed; null if they still disagreed at the end of the run',
      ),
  }),
  seeds: strings,
  runs: count,
  nodes: strings.optional().describe('For a scenario: the nodes that had clients, in the order of byNode'),
  notes: strings
    .optional()
    .describe(
      'The reasons for an undecided class, the limits of the measurement, and a cause other than the partition',
    ),
});
export type CapRow = z.infer<typeof capRowShape>;

export const capShape = z.object({
  rows: listOf(capRowShape),
  boundUs: micros.describe('The time within which a request must be answered'),
  settlingUs: micros.describe('Requests sent within this time after the partition begins are not counted'),
  control: z
    .boolean()
    .describe(
      'True if a violation was found in the control store, which is known to be inconsistent. If false, the workload is too weak and the other rows are not meaningful',
    ),
});
export type CapListing = z.infer<typeof capShape>;
