import { familyOf } from '../../engine/faults/fault.js';
import type { FaultFamily, Micros } from '../../engine/index.js';
import { beforeFinalReads } from '../description/final-reads.js';
import type { JudgedRun } from '../check/scenario-run.js';
import { allowsPartialOutage, lastingFaultsOf } from './lasting-faults.js';
import { recoveryPeriodOf, recoveryStart, type RecoveryPeriod } from './recovery-period.js';
import { UnservedReplica } from './unserved-replica.js';
import { UnservedRequest } from './unserved-request.js';
import { serviceLogOf, type ServiceLog } from './service-log.js';
import { hasRelapsed, isBehind, requestSubjectsOf, type RequestSubject } from './subjects.js';
import type { UnservedSubject } from './unserved-subject.js';

/** Probes ask for at most this many subjects, starting with those that have failed most often. */
const SUBJECTS_MAX = 24;
/** Under any other lasting fault, such as the loss of one type of message, a replica may be unable to catch up. */
const CLEAN_FAMILIES: ReadonlySet<FaultFamily> = new Set(['crash', 'pause', 'partition', 'membership']);

/** Returns the subjects that a run has not shown to be served. The whole service comes first if `progress` has failed. */
export function findUnserved(run: JudgedRun): UnservedSubject[] {
  const { scenario, added, result, stalls, violations } = run;
  const evident = stalls.map((stall) => new UnservedRequest(run, stall));
  if (result.ending !== 'finished') return evident;
  const workload = beforeFinalReads(result);
  const period = recoveryPeriodOf(scenario, workload, recoveryStart(workload.quietSince, scenario, added));
  const log = serviceLogOf(workload, period.from);
  const service =
    violations[0]?.property === 'progress'
      ? [new UnservedRequest(run, { message: `clients were ${log.whole.lastServedText}` }, log.whole.recoveredAt)]
      : [];
  const isScheduled = added.explored !== undefined || scenario.clocks?.byHand === true;
  if (!workload.hasMajority || period.from >= period.end || isScheduled) return [...service, ...evident];
  // An outage that the design allows matters only if it may have kept the clients from asking for anything else.
  const needsRequests =
    service.length > 0 || (scenario.progress !== undefined && !allowsPartialOutage(scenario, result));
  const requests = needsRequests ? unservedRequests(run, log, period) : [];
  return [...service, ...evident, ...requests, ...laggingReplicas(run, log, period)];
}

function unservedRequests(run: JudgedRun, log: ServiceLog, period: RecoveryPeriod): UnservedSubject[] {
  const isEvident = ({ request, key }: RequestSubject): boolean =>
    key === undefined && run.stalls.some((stall) => stall.part === undefined && stall.request === request);
  const isUnserved = ({ record }: RequestSubject): boolean =>
    record.recoveredAt === undefined ? record.failures.length + record.openCount > 0 : hasRelapsed(record);
  return requestSubjectsOf(run.scenario, log)
    .filter((subject) => isUnserved(subject) && !isEvident(subject) && !subject.record.mayRefuseByDesign(period))
    .sort((a, b) => b.record.failures.length - a.record.failures.length)
    .slice(0, SUBJECTS_MAX)
    .map(({ record, ...subject }) => {
      const name = subject.key === undefined ? subject.request : `${subject.request} of key ${subject.key}`;
      return new UnservedRequest(run, { ...subject, message: `${name} was ${record.lastServedText}` });
    });
}

function laggingReplicas(run: JudgedRun, log: ServiceLog, { end, patience }: RecoveryPeriod): UnservedSubject[] {
  const { scenario, result } = run;
  if (whyReplicasUnchecked(run) !== null) return [];
  const idleSince: Micros = log.whole.operations.at(-1)?.startedAt ?? 0;
  const isIdle = (scenario.clients?.stop ?? end) < end || (log.whole.openCount === 0 && end - idleSince > patience);
  return (result.recovery?.lagging ?? [])
    .filter((replica) => isBehind(replica, log) || end - replica.currentAsOf > patience)
    .map((replica) => new UnservedReplica(run, replica, isIdle));
}

export function whyReplicasUnchecked({ scenario, result }: Pick<JudgedRun, 'scenario' | 'result'>): string | null {
  if (scenario.history === 'measured') return 'history is "measured"';
  const unclean = lastingFaultsOf(result).find(({ fault }) => !CLEAN_FAMILIES.has(familyOf(fault)));
  return unclean === undefined ? null : `a ${unclean.fault.do} fault lasted until the end of the run`;
}
