import { formatDuration, type History, type Violation } from '../../engine/index.js';
import { preparationEnd } from '../../engine/clients/client-phase.js';
import { counted } from '../../checkers/values.js';
import { settingAdvice } from '../wording/edit-advice.js';
import type { Scenario } from '../schema/scenario.js';
import { cutOffFrom, sampleOf } from '../load/service-sample.js';

/**
 * Checks that at least the required fraction of the completed operations succeeded. As in Maelstrom, every `fail` and
 * `info` counts against it, including a compare-and-set that found a different value. A warm-up does not count.
 */
export function checkAvailability({ availability: required, clients }: Scenario, history: History): Violation[] {
  if (required === undefined) return [];
  const from = preparationEnd(clients);
  const completed = history.filter(({ type, time }) => type !== 'invoke' && time >= from);
  const unsuccessful = completed.filter(({ type }) => type !== 'ok');
  const ok = completed.length - unsuccessful.length;
  const [first] = unsuccessful;
  if (first === undefined || ok / completed.length >= required) return [];
  const message =
    `availability: ${ok} of ${counted(completed.length, 'operation')} succeeded, ` +
    `but ${Number((100 * required).toFixed(6))} % must; the first to fail was a ${first.f}: ${first.error}`;
  return [{ kind: 'symptom', property: 'availability', message, time: first.time }];
}

/** Explains why the completed operations do not show that `availability` holds, or returns null. */
export function whyAvailabilityUnchecked(scenario: Scenario, history: History): string | null {
  const { availability = 0, clients, until } = scenario;
  const from = preparationEnd(clients);
  const completed = history.filter(({ type, time }) => type !== 'invoke' && time >= from);
  if (completed.length === 0) return 'no operation completed';
  const ok = completed.filter(({ type }) => type === 'ok').length;
  const to = cutOffFrom(history, until);
  const { open } = sampleOf(history, { from, to });
  if (ok / completed.length < availability || ok / (completed.length + open) >= availability) return null;
  return (
    `${counted(ok, 'operation')} succeeded, but ${open} had been waiting for more than ${formatDuration(until - to)} ` +
    `when the run ended; ${settingAdvice(scenario, 'lower clients.timeout or raise until')}`
  );
}
