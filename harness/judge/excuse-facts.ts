import type { Added } from '../check/added.js';
import type { ScenarioRun } from '../check/scenario-run.js';
import type { SwarmPlan } from '../swarm/swarm-plan.js';
import type { JudgedSystem } from './profile.js';

/** A run that has failed. Its plan has only the fuzzer's additions, so no excuse can remove a written fault. */
export interface ExcuseFacts extends JudgedSystem {
  readonly plan: SwarmPlan;
  readonly run: ScenarioRun;
}

export function hasCause({ run }: ExcuseFacts, cause: string): boolean {
  return run.violations[0]?.cause === cause;
}

/** A failure whose plan could have ended early is first confirmed at full length, as the warning's repro will run. */
export function isConfirmed({ plan, run }: ExcuseFacts): boolean {
  return run.verdict === 'ok' || plan.endOnRecoveryFrom === undefined;
}

export function withClients(plan: SwarmPlan, clients: NonNullable<Added['clients']>): SwarmPlan {
  return { ...plan, added: { ...plan.added, clients } };
}
