import { z } from 'zod';
import { FAULT_FAMILIES } from '../../engine/protocol/fault-model.js';
import { CONSENSUS_CHECKS } from '../../programs/programs-definition.js';
import { SERVICES } from '../../programs/web/services/all-services.js';
import { MAELSTROM_WORKLOADS } from '../../programs/services/maelstrom/workload-name.js';
import { whyNoLeaderPattern, whyNoPattern } from '../../programs/system/log-rules.js';
import { statusRouteSchema } from '../../programs/system/roles/status-route.js';

const file = z.string().min(1);
const names = z.array(z.string().min(1));
const logPattern = (whyInvalid: typeof whyNoPattern): z.ZodString =>
  z.string().superRefine((source, context) => {
    const message = whyInvalid(source);
    if (message !== null) context.addIssue({ code: 'custom', message });
  });
const logPatterns = z.record(z.string().min(1), logPattern(whyNoPattern)).optional();

/** A service with its options, such as `{ redis: { port: 7000 } }`. */
export const serviceSchema = z.union(SERVICES.map(({ name, options }) => z.strictObject({ [name]: options })));

const program = z.union([file, ...serviceSchema.options], { error: ({ input }) => unknownService(input) });

function unknownService(input: unknown): string | undefined {
  const known = SERVICES.map(({ name }) => name);
  const keys = typeof input === 'object' && !Array.isArray(input) ? Object.keys(input ?? {}) : [];
  if (keys.length === 0 || keys.some((key) => known.includes(key))) return undefined;
  return `unknown service ${JSON.stringify(keys[0])}; the services are ${known.join(', ')}`;
}

/** The fields with which a YAML scenario names programs in place of a protocol. They are those of `definePrograms`. */
export const programsSchema = z.strictObject({
  programs: z
    .union([...program.options, z.record(z.string(), program)])
    .describe(
      'The command line, JavaScript or TypeScript file, Go package, Cargo project or .wasm file that every node runs, or a program for each node name. A name that ends in * matches by prefix. Paths are relative to this file',
    ),
  client: file.optional().describe('The file that each client runs. It exports one function for each request'),
  maelstrom: z
    .enum(MAELSTROM_WORKLOADS)
    .optional()
    .describe(
      "Makes the programs speak Maelstrom's protocol, and the clients send this workload's requests. Default: lin-kv for WebAssembly, except for an ordinary Go program",
    ),
  requests: names
    .optional()
    .describe('The requests that the programs pass to splitbrain.serve, which clients and other parts can call'),
  library: z
    .boolean()
    .optional()
    .describe(
      'Declares that the nodes run a protocol library, which gets its members and its transport from the hooks',
    ),
  consensus: z
    .union([z.boolean(), z.literal('strict'), z.array(z.enum(CONSENSUS_CHECKS))])
    .optional()
    .describe(
      'The ready-made checks of exposed roles, votes and applied commands. With true, a run continues after a broken term or vote',
    ),
  agreedLeader: z
    .union([
      z.boolean(),
      z.strictObject({
        withinMs: z.number().positive().optional().describe('The time that the nodes get to agree. Default: 2,000'),
        usualMs: z
          .number()
          .positive()
          .optional()
          .describe('A shorter time that runs allow for. A run without a leader continues for the rest of withinMs'),
        nodes: z.array(z.string()).min(1).optional().describe('The nodes that take part. Default: all except services'),
      }),
    ])
    .optional()
    .describe('Checks that, in the end, exactly one node leads, and all running nodes name it'),
  convergence: z
    .union([
      z.boolean(),
      z.strictObject({
        withinMs: z
          .number()
          .positive()
          .optional()
          .describe('The time that replicas get to agree. Default: 30,000, or until if that is longer'),
        keeps: z
          .array(z.string())
          .optional()
          .describe('The requests whose value must be in the final document if they were acknowledged'),
      }),
    ])
    .optional()
    .describe(
      'Checks that, after the faults and a quiet period, the nodes pass equal documents to splitbrain.document',
    ),
  env: z
    .record(z.string(), z.union([z.string(), z.number(), z.boolean()]))
    .optional()
    .describe('Environment variables of the programs. options and nodeOptions can override them'),
  replace: z.record(z.string(), file).optional().describe('For each package, a file that is loaded in its place'),
  envFile: file.optional().describe('A .env file with further variables. Those in env take precedence'),
  recording: z
    .strictObject({
      folder: file.describe('The private folder that init --record has written'),
      command: z.string().optional().describe('The command that records it again'),
    })
    .optional()
    .describe('The variables, files, clock and data that the server had in its tests. env overrides those variables'),
  addresses: z
    .record(z.string(), z.string())
    .optional()
    .describe('The node, or node:port, that programs reach at an address such as localhost:5432 or api.example.com'),
  onFailure: z
    .enum(['violation', 'restart'])
    .optional()
    .describe('The effect of an uncaught exception, or of an exit with a status other than 0. Default: violation'),
  restartDelayMs: z
    .number()
    .positive()
    .optional()
    .describe('The time until a failed process is restarted, if onFailure is restart. Default: 100'),
  crashScope: z
    .enum(['process', 'machine'])
    .optional()
    .describe('The scope of a crash whose fault does not specify one. Default: a random choice for each crash'),
  fileSystem: z
    .enum(['posix', 'ext4'])
    .optional()
    .describe(
      'The guarantees of files in a power failure. With ext4, syncing a file also syncs its name. Default: posix',
    ),
  messages: names
    .optional()
    .describe('Labels of important messages, such as POST /orders, at which fuzzing aims faults'),
  decoders: z
    .record(z.string(), file)
    .optional()
    .describe(
      "For each port, a file that exports the function decode, which labels the messages of that port's protocol",
    ),
  marks: names.optional().describe('The names of all marks that the programs record'),
  logs: z
    .strictObject({
      roles: logPatterns.describe(
        'For each role, the line with which a node takes it. The group named term is its term',
      ),
      leader: logPattern(whyNoLeaderPattern)
        .optional()
        .describe('The line in which a node names its leader, in the group named leader'),
      marks: logPatterns.describe('For each mark, the line that records it. Named groups are its detail'),
    })
    .optional()
    .describe('Regular expressions that turn the lines which nodes print into roles and marks'),
  status: statusRouteSchema.optional().describe("The HTTP route that is polled for each node's role, term and leader"),
  nodeIds: z
    .record(z.string(), z.union([z.string(), z.number()]))
    .optional()
    .describe('The id by which logs and status name each node. Default: its name, address, port or number'),
  faultModel: z
    .strictObject({
      families: z.array(z.enum(FAULT_FAMILIES)).optional().describe('The tolerated fault families'),
      duplicates: z.boolean().optional().describe('Whether the network may duplicate messages'),
      disk: z.boolean().optional().describe('Whether a crash may tear unsynced writes. With false, it keeps them all'),
      permanent: z.boolean().optional().describe('Whether a minority of the nodes may stay down for good'),
      quorum: z.literal('majority').optional().describe('Declares that service needs a majority of the nodes'),
      survivable: z.boolean().optional().describe('Whether only a minority of the nodes may have failed at a time'),
    })
    .optional()
    .describe('The faults that the programs are designed to tolerate. Fuzzing stays within them by default'),
});

/** The validated program fields of a YAML scenario. */
export type ProgramFields = z.output<typeof programsSchema>;
