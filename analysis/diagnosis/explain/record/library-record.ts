import { plainEquals, type TraceEvent } from '../../../../engine/index.js';
import { RECENTLY_APPLIED } from '../../../../engine/programs/applied-commands.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import type { ScenarioRun } from '../../../../harness/index.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { nodesOf } from '../../../../harness/schema/nodes-of.js';
import { executeRepro } from '../../repro/run-repro.js';
import { positionOf } from '../data-flow/call-site.js';
import type { Path } from '../data-flow/state-reads.js';
import { linkOf, WITH_STATES, type ChainLink } from '../narrator.js';
import { isSample } from '../programs/election-wins.js';
import { operationEvents } from '../programs/relevance.js';
import { textWithoutBase64 } from '../library/base64.js';
import { LibraryLines, ProbedLines } from '../library/library-lines.js';
import { LibraryNarrator } from '../library/library-narrator.js';
import { LibrarySteps, type Election } from '../library/library-steps.js';
import type { DocumentHistory } from './document-history.js';
import { stepsIn, type Candidate, type Rerun, type RunRecord, type Witness } from './run-record.js';

/** Two elections and two commits among three nodes take about this many steps. */
const STEPS_MAX = 18;
/** The number of changes of state that may fill a story. */
const FILLERS_MAX = 10;
const ELECTIONS_MAX = 3;
const VOTES_MAX = 3;
const ANSWERS_MAX = 3;

/**
 * Adds to a record what peers that run a protocol library reveal: their elections, their commits and the conditions that
 * each step has tested. Returns undefined for other programs.
 *
 * @param stops the crashes, halts and restarts
 */
export function recordLibrary(record: RunRecord, stops: readonly ChainLink[]): RunRecord | undefined {
  const { failed, trace, last, steps } = record;
  if (!runsLibrary(failed)) return undefined;
  const log = new LibrarySteps(trace, last);
  const probed = new ProbedLines();
  const host = { ...record.options.host, onLine: probed.onLine };
  const { result } = executeRepro(record.scenario, record.repro, {
    host,
    trace: 'events',
    ...PURPOSE.observation,
  });
  const lines = new LibraryLines(probed, log);
  // Code that reads the text of its own functions may run differently with probes.
  if (lines.isEmpty || result.digest !== failed.result.digest) return undefined;
  const lineOf: RunRecord['lineOf'] = (event, focus) => {
    const mentioning = focus?.mentions && lines.mentioning(event, focus.mentions);
    const line = mentioning ?? lines.of(log.ownerOf(event).id, focus)[0];
    return line && positionOf(line);
  };
  const byOwner = Map.groupBy(steps, ({ event }) => log.ownerOf(event.id).id);
  const parts = neededSteps(failed, log, []).flatMap(({ id }) => byOwner.get(id) ?? []);
  const causes = new Map(parts.map((part) => [part, changedPaths(part.event)]));
  const candidates: RunRecord['candidates'] = (witnesses, required, isBackground = () => false) => {
    const ownersOf = (some: readonly Witness[]): TraceEvent[] => some.map(({ event }) => log.ownerOf(event.id));
    const owners = ownersOf(witnesses);
    // Replicas are compared long after the failure, so the last steps and changes of the run have no part in it.
    const isOfDocuments = record.documents !== undefined;
    const relevant = isOfDocuments
      ? worthTelling([...owners, ...writesBeforeCrashes(log)], log)
      : neededSteps(failed, log, owners);
    const isTold = (step: TraceEvent): boolean => owners.includes(step) || !isBackground(step.id);
    const needed = worthTelling([...relevant.filter(isTold), ...ownersOf(required)], log);
    const others = isOfDocuments ? editsAndMerges(log, record.documents!) : fillers(log);
    const all = [...needed, ...others.filter(isTold)];
    const narrator = new LibraryNarrator(
      log,
      all.flatMap((step) => log.withSenders(step)),
    );
    const describe = (step: TraceEvent): ChainLink[] => {
      const link = narrator.describe(step);
      const line = lineOf(step.id);
      return link === null ? [] : [{ ...link, ...(line && { source: { handler: step.name ?? 'start', ...line } }) }];
    };
    const offered: Candidate[] = [
      // The line of a restart would be the adapter's.
      {
        isEssential: true,
        describe: () =>
          stops
            .filter(({ event }) => !isBackground(event))
            .map(({ source: _, ...stop }) => linkOf({ ...stop, did: textWithoutBase64(stop.did) })),
      },
      ...all.map((step, i): Candidate => ({
        isEssential: i < needed.length,
        describe: () => worthTelling(log.withSenders(step), log).flatMap(describe),
      })),
    ];
    return { all: offered };
  };
  const stalls = { steps: () => lines.fold(steps), rerun: rerunWithProbes };
  return { ...record, log, lineOf, causes, candidates, stalls };
}

const rerunWithProbes: Rerun = (scenario, repro, options) => {
  const probed = new ProbedLines();
  const host = { ...options.host, onLine: probed.onLine };
  const run = executeRepro(scenario, repro, { ...options, host, ...WITH_STATES, ...PURPOSE.comparison });
  const trace = run.result.trace!;
  return { run, steps: new LibraryLines(probed, new LibrarySteps(trace, trace.length)).fold(stepsIn(trace)) };
};

function changedPaths({ changes = [] }: TraceEvent): Path[] {
  return changes.map(({ path }) => path).filter((path) => path.length > 1 && path[1] !== RECENTLY_APPLIED);
}

/** Without the hooks for messages, a library is known by the terms that all its nodes expose. */
function runsLibrary({ scenario, result }: ScenarioRun): boolean {
  const { canHoldMessages, isService } = nodeKindOf(scenario.protocol);
  if (canHoldMessages === true) return true;
  // A sample comes later than the step that changed the state, so it does not lead to that step's code.
  const withTerm = [...result.trace!.events(['start', 'deliver', 'timer'])].filter(
    (step) => step.role?.term !== undefined && !isSample(step),
  );
  return nodesOf(scenario).every((name) => isService?.(name) !== true && withTerm.some(({ node }) => node === name));
}

/** Returns the first application of each index that the failing step applied, and of the index before. Else the latest. */
function decisiveCommits(steps: LibrarySteps): TraceEvent[] {
  const failing = steps.ownerOf(steps.last);
  const byIndex = [...steps.applications].sort(([a], [b]) => a - b).map(([, all]) => all.map(({ step }) => step));
  const own = byIndex.filter((applications) => applications.includes(failing));
  const before = byIndex.at(own.length === 0 ? -1 : Math.max(0, byIndex.indexOf(own[0]!) - 1)) ?? [];
  const firsts = new Set([...own.toReversed(), before].flatMap((applications) => applications.slice(0, 1)));
  return [...firsts].filter((step) => step !== failing).slice(0, 2);
}

/** Returns the witnesses, and the elections, commits and operations behind the failure, with the most relevant first. */
function neededSteps(run: ScenarioRun, steps: LibrarySteps, witnesses: readonly TraceEvent[]): TraceEvent[] {
  const commits = decisiveCommits(steps);
  const endsWithElection = steps.elections.at(-1)?.won === steps.ownerOf(steps.last);
  const elections = steps.elections.toReversed().slice(0, endsWithElection ? 2 : ELECTIONS_MAX);
  const ofElection = ({ won, votes }: Election): TraceEvent[] => [won, ...votes.slice(-VOTES_MAX)];
  const needed = [
    steps.ownerOf(steps.last),
    ...witnesses,
    ...operationSteps(run, steps),
    ...writesBeforeCrashes(steps),
    ...commits.slice(0, 1),
    ...elections.slice(1).map(({ won }) => won),
    ...elections.flatMap(ofElection),
    ...commits.slice(1),
  ].flatMap((step) => steps.withSenders(step));
  return worthTelling(needed, steps).slice(0, STEPS_MAX);
}

function fillers(steps: LibrarySteps): TraceEvent[] {
  const changes = steps.all.filter((step) => steps.partsOf(step).some((part) => part.changes !== undefined));
  return worthTelling([...steps.roleChanges.toReversed(), ...changes.reverse()], steps).slice(0, FILLERS_MAX);
}

/** Returns the clients' requests, the other steps that changed a document, and the handshakes after a reconnection. */
function editsAndMerges(steps: LibrarySteps, { finding, versions = [] }: DocumentHistory): TraceEvent[] {
  const requests = steps.all.filter(({ name }) => name?.startsWith('request:'));
  const concerned = versions.filter(({ node }) => finding.kind === 'lost' || finding.nodes.includes(node));
  const changes = [...Map.groupBy(concerned, ({ node }) => node).values()].flatMap((own) =>
    own.filter(({ document }, i) => i > 0 && !plainEquals(document, own[i - 1]!.document)),
  );
  const handshakes = steps.all.filter((step) => step.kind === 'connection' && steps.sentBy(step).length > 0);
  const all = [...requests, ...changes.map(({ event }) => steps.ownerOf(event)), ...handshakes];
  return worthTelling(all, steps).slice(0, STEPS_MAX);
}

function worthTelling(all: readonly TraceEvent[], steps: LibrarySteps): TraceEvent[] {
  return [...new Map(all.map((step) => [step.id, step])).values()].filter((step) => isWorthTelling(step, steps));
}

/** Restarts are listed with the crashes. An operation's outcome stands for its reply, and a heartbeat for its timer. */
function isWorthTelling(step: TraceEvent, steps: LibrarySteps): boolean {
  const { id, kind, name = '' } = step;
  if (steps.hasOwnMark(step)) return true;
  if (kind === 'start' || kind === 'invoke' || name.startsWith('reply:')) return false;
  if (id === steps.last) return true;
  if (kind === 'timer') return steps.hasEffect(step);
  return !steps.sentBy(step).some((sent) => sent.name === 'reply:redirect');
}

/** Returns the responses that concern the failure, and the steps that sent them. */
function operationSteps(run: ScenarioRun, steps: LibrarySteps): TraceEvent[] {
  const { trace } = steps;
  const events = operationEvents(run, steps.last)
    .filter((id) => id <= steps.last)
    .map((id) => steps.ownerOf(id));
  const outcomes = events.filter(({ kind }) => kind === 'ok' || run.violations[0]!.property === 'progress');
  const senders = outcomes.flatMap(({ cause }) => (cause > 0 && steps.senderOf(trace.event(cause))) || []);
  return [...outcomes, ...senders.slice(-ANSWERS_MAX)];
}

/** Returns the steps whose writes a crash has found pending. */
function writesBeforeCrashes(steps: LibrarySteps): TraceEvent[] {
  const crashes = [...steps.trace.events(['crash'])].filter(
    ({ id, output }) => id <= steps.last && output !== undefined,
  );
  return crashes
    .slice(-2)
    .flatMap(
      (crash) =>
        steps.all.findLast(({ id, node, statements }) => id < crash.id && node === crash.node && statements) ?? [],
    );
}
