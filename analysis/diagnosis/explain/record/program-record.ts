import type { TraceLog } from '../../../../engine/index.js';
import { nodeKindOf } from '../../../../engine/protocol/node-kind.js';
import { PURPOSE } from '../../../../harness/run/purpose.js';
import { executeRepro } from '../../repro/run-repro.js';
import { withFirstTime } from '../fewer-links.js';
import { Narrator, WITH_STATES, type ChainLink } from '../narrator.js';
import { overloadSteps } from '../overload-steps.js';
import { CodePositions } from '../programs/code-positions.js';
import { operationStory } from '../programs/operation-story.js';
import { rankedLinks, type RankedLinks } from '../programs/ranked-links.js';
import { stuckStep } from '../programs/stuck-step.js';
import type { FailingRepro } from '../suspect.js';
import { documentHistoryOf } from './document-history.js';
import { recordLibrary } from './library-record.js';
import { stepsIn, type Candidates, type Recording, type RunRecord, type Witness } from './run-record.js';

/** The number of ranked steps that faults and crashes cannot displace, and the number that are worth a line. */
const STEPS = { essential: 7, max: 12 };
const COMPILED_SOURCE = /\.(go|rs)$/;
const OUTCOMES: ReadonlySet<string> = new Set(['ok', 'fail', 'info']);

/** Records a failure of programs. Their state is opaque, so relevance follows messages, timers and queries. */
export function recordPrograms(given: Omit<FailingRepro, 'failed'>): Recording {
  const { scenario, repro, options } = given;
  const early = new CodePositions();
  const failed = executeRepro(scenario, repro, { host: { ...options.host, ...early.host }, ...WITH_STATES });
  const failing = { ...given, failed };
  const trace = failed.result.trace!;
  if (failed.verdict !== 'violation') return { failing, last: trace.length, chain: async () => [] };
  const story = rankedLinks(failed, (last) => {
    if (last <= early.last) return early;
    const late = new CodePositions(last);
    executeRepro(scenario, repro, {
      host: { ...options.host, ...late.host },
      trace: 'events',
      ...PURPOSE.observation,
    });
    return late;
  });
  const { last, code } = story;
  const ofPrograms = recordOf(failing, story);
  const isCompiled = [...code.positions.values()].some(({ file }) => COMPILED_SOURCE.test(file));
  // A compiled server has probes only if it uses the hooks. Otherwise, those of a library would see only its client.
  const hasProbes = !isCompiled || nodeKindOf(scenario.protocol).canHoldMessages === true;
  const ofLibrary = hasProbes ? recordLibrary(ofPrograms, story.stops) : undefined;
  const ofOperation = ofLibrary ? undefined : operationStory(failed);
  // Among thousands of steps, a line is not suspect merely because it ran shortly before the failure.
  const record = ofOperation && isCompiled ? { ...ofPrograms, causes: new Map() } : (ofLibrary ?? ofPrograms);
  const chain: Recording['chain'] = async () => story.links.map((link) => withFirstTime(link, trace));
  return { failing, last, record, summary: overloadSteps(failed) ?? ofOperation, chain };
}

function recordOf(failing: FailingRepro, { last, ranked, stops, statements, code }: RankedLinks): RunRecord {
  const trace = failing.failed.result.trace!;
  const steps = stepsIn(trace, last);
  const byEvent = new Map(steps.map((step) => [step.event.id, step]));
  // A database runs no code of the user, so its statement stands for the step that sent it.
  const ids = ranked.map(({ event }) => (statements.has(event) ? trace.event(trace.event(event).cause).cause : event));
  const causes = new Map(ids.flatMap((id) => byEvent.get(id) ?? []).map((step) => [step, []]));
  const told = ranked.filter((link) => !isBareInvocation(link, ranked, trace));
  const candidates = (witnesses: readonly Witness[]): Candidates => {
    const essential = [...stuckStep(failing.failed), ...stops, ...witnessLinks(witnesses, told, trace)];
    const all = [
      { isEssential: true, describe: () => essential },
      ...told.slice(0, STEPS.max).map((link, i) => ({ isEssential: i < STEPS.essential, describe: () => [link] })),
    ];
    return { all };
  };
  const documents = documentHistoryOf(failing);
  const lineOf: RunRecord['lineOf'] = (event) => code.positions.get(event)?.statement;
  return { ...failing, trace, last, steps, causes, candidates, lineOf, code, statements, documents };
}

function witnessLinks(witnesses: readonly Witness[], known: readonly ChainLink[], trace: TraceLog): ChainLink[] {
  if (witnesses.length === 0) return [];
  const ids = new Set(witnesses.map(({ event }) => event.id));
  const narrator = new Narrator(trace, ids);
  return [...ids].flatMap((id) => known.find(({ event }) => event === id) ?? narrator.describe(id) ?? []);
}

/** The line of an operation's outcome repeats its invocation. */
function isBareInvocation({ event, did, at }: ChainLink, links: readonly ChainLink[], trace: TraceLog): boolean {
  const isOutcome = (link: ChainLink): boolean =>
    link.event > event && link.at[0] === at[0] && OUTCOMES.has(trace.event(link.event).kind);
  return trace.event(event).kind === 'invoke' && !did.includes('; ') && links.some(isOutcome);
}
