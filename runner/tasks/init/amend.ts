import { US_PER_SECOND } from '../../../engine/time.js';
import { POSTGRES, SQLITE_DRIVERS } from './backends.js';
import { configureDatabase } from './configure-database.js';
import { backendOfUrl, DIALECT } from './connections.js';
import { hasFailed, missingCode, missingVariables, unreachable } from './diagnose.js';
import { SETUP_SECONDS, type Draft } from './draft.js';
import { madeUpValue } from './made-up-values.js';
import type { TrialStart } from './trial-start.js';

const SLOW_SETUP_SECONDS = 60;

/** Adds to a draft what a trial has shown: the port, the servers that were called, and the secrets that were missing. */
export function amend(draft: Draft, trial: TrialStart): void {
  const addresses = unreachable(trial);
  for (const { host, port, backend, needsStub } of addresses) {
    if (needsStub) draft.stub(host, port);
    else if (backend?.service)
      for (const one of port === undefined ? backend.ports : [port])
        draft.route(host, one, draft.find(backend) ?? draft.add(backend));
  }
  const named = missingVariables(trial);
  const unnamed = hasFailed(trial) && addresses.length === 0 && trial.missing.variable.has('DATABASE_URL');
  for (const name of unnamed && !draft.variables.has('DATABASE_URL') ? [...named, 'DATABASE_URL'] : named) {
    const backend = backendOfUrl(draft, name);
    const isWanted = backend?.service && (named.includes(name) || draft.find(backend));
    const value = isWanted ? draft.urlOf(backend) : name === 'PORT' ? String(draft.port) : madeUpValue(name, '');
    if (value !== undefined) draft.set(name, value);
  }
  if (hasFailed(trial) && addresses.length === 0) configureDatabase(draft, trial);
  // The application defaults to SQLite, but only the driver for PostgreSQL is installed.
  if (draft.find(POSTGRES) && missingCode(trial).some((name) => SQLITE_DRIVERS.includes(name)))
    for (const name of trial.missing.variable) if (DIALECT.exec(name)?.[3]) draft.set(name, 'postgres');
  const listener = listenerOf(trial, draft.port);
  if (listener !== undefined) {
    draft.port = listener.port;
    draft.setupSeconds = Math.max(SETUP_SECONDS, Math.ceil((2 * listener.time) / US_PER_SECOND));
    for (const node of listener.isLoopback ? draft.replicas : []) draft.addresses.set(`${node}:${listener.port}`, node);
  } else if (trial.crash === null && trial.errors.length + addresses.length + draft.obstacles.length === 0)
    draft.setupSeconds = SLOW_SETUP_SECONDS;
}

export function listenerOf({ listening }: TrialStart, expected: number): TrialStart['listening'][0] | undefined {
  return listening.find(({ port }) => port === expected) ?? listening.find((one) => !one.isLoopback) ?? listening[0];
}
