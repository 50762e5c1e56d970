import { CheckError } from '../check-error.js';
import { nearestName } from '../values.js';
import { appendList } from './append-list.js';
import { priorityQueue, queue, stack } from './containers.js';
import { counter } from './counter.js';
import { kv, kvText } from './kv.js';
import { lease, mutex, semaphore, semaphoreOf } from './locks.js';
import { log } from './log.js';
import type { AnyModel } from './model.js';
import { casRegister, register } from './register.js';
import { set } from './set.js';
import { exchanger, writeSnapshot } from './interval-sequential.js';
import { multiRegister, transactionalRegister } from './several-registers.js';
import { uniqueIds } from './unique-ids.js';
import { writeOnce } from './write-once.js';

/** The built-in models. Later releases may add to the end. */
export const builtInModels: readonly AnyModel[] = Object.freeze([
  register,
  casRegister,
  multiRegister,
  kv,
  kvText,
  appendList,
  counter,
  set,
  queue,
  stack,
  priorityQueue,
  mutex,
  semaphore,
  lease,
  log,
  uniqueIds,
  transactionalRegister,
  writeSnapshot,
  exchanger,
  writeOnce,
]);

/** Thrown when a name does not refer to a model. */
export class UnknownModelError extends CheckError {
  override readonly name = 'UnknownModelError';
  readonly code = 'unknown-model';
  readonly hint: string;

  constructor(given: string, others: readonly string[] = []) {
    const names = [...builtInModels.map((model) => model.name), ...others];
    super(`unknown model '${given}'; expected ${names.join(', ')}`);
    const near = nearestName(given, names);
    this.hint = near === undefined ? 'Run splitbrain list to see the models.' : `Did you mean ${near}?`;
  }
}

/**
 * Returns the built-in model with this name. `semaphore:5` is a semaphore with 5 permits.
 *
 * @param others additional names that the caller accepts, to be listed in the error message.
 * @throws UnknownModelError if there is no such model.
 */
export function modelNamed(name: string, others?: readonly string[]): AnyModel {
  const permits = /^semaphore:([1-9]\d{0,8})$/.exec(name)?.[1];
  if (permits !== undefined) return semaphoreOf(Number(permits));
  const model = builtInModels.find((one) => one.name === name);
  if (model === undefined) throw new UnknownModelError(name, others);
  return model;
}
