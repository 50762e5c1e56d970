import { HistoryView } from '../../../../../checkers/history/history-view.js';
import { completed, invoked, type Operation } from '../../../../../checkers/history/operation.js';
import type { AnyModel } from '../../../../../checkers/index.js';
import { assertKnownOperations, describe } from '../../../../../checkers/models/model.js';
import { watchingFields } from '../../../../../checkers/models/own-steps.js';
import { canonical } from '../../../../../checkers/values.js';
import type { HistoryEvent } from '../../../../../engine/index.js';
import { historyCheckOf, type Scenario } from '../../../../../harness/search-entry.js';
import { afterCompletion, afterInvocation, emptyHistory, type Linearizations } from './linearizations.js';
import type { ModelViolation } from './violation.js';

/** The possible linearizations of each object, by key. */
export type Histories = Readonly<Record<string, Linearizations>>;

/** A history event without the fields that linearizability does not depend on. */
export type ClientEvent = Omit<HistoryEvent, 'index' | 'time' | 'node'>;

/** Checks the linearizability of the clients' history as it grows. A process has one open operation at a time. */
export class HistoryMonitor {
  /** The name of the scenario's history check, and the reason why it is skipped. Null if it has none. */
  readonly check: { readonly name: string; skipped: string | null; hasInput: boolean } | null = null;
  private readonly model: AnyModel | null = null;
  private readonly view: HistoryView | null = null;
  private readonly leftOut: readonly string[];
  /** True once a run has sent two operations to one object. A single one cannot show that another was lost. */
  private hasRelatedOperations = false;

  constructor(scenario: Scenario) {
    const check = historyCheckOf(scenario);
    this.leftOut = check?.leaveOut ?? [];
    if (check === undefined) return;
    const { name, model, specification } = check;
    this.check = { name, skipped: 'exploration checks histories only for linearizability', hasInput: false };
    if (model === undefined || name !== 'linearizable') return;
    this.view = new HistoryView(check.signature);
    this.model = model.definedBy === 'operations' ? watchingFields(model, (fields) => this.noteRead(fields)) : model;
    const hasIntervals = Object.values(this.model.operations).some((rule) => rule.begin !== undefined);
    this.check.skipped = hasIntervals ? `the operations of the model ${specification} take effect in two steps` : null;
  }

  /** Exploration has no times or positions, so it cannot check a model that reads them. */
  private noteRead(fields: readonly string[]): void {
    const field = fields.find((name) => name !== 'process');
    if (field !== undefined) this.check!.skipped ??= `the model reads the ${field} of an operation`;
  }

  /** @throws HistoryError if the model does not know the operation */
  record(before: Histories, event: ClientEvent): { histories: Histories } | ModelViolation {
    const { model, check, view } = this;
    if (model === null || check!.skipped !== null || this.leftOut.includes(event.f)) return { histories: before };
    // Each process gets a new number after an unknown outcome, so the number identifies its pending operation.
    const seen = { ...event, index: event.process as number, time: 0 };
    const invocation = view!.convert({ ...seen, type: 'invoke' }, undefined);
    const converted = event.type === 'invoke' ? invocation : view!.convert(seen, invocation);
    if (converted.type === 'info' && event.type !== 'info')
      check!.skipped = `it is unclear whether ${event.f} has failed if it replies false`;
    // Operations are part of the explored states, so they keep only the arguments that a user's model may read.
    const full = model.definedBy === undefined ? { ...converted, args: undefined } : converted;
    const key = canonical(full.key);
    const history = before[key] ?? emptyHistory(model.init(full.key));
    if (event.type === 'invoke') {
      const operation = invoked(full, 0);
      assertKnownOperations(model, [operation]);
      this.hasRelatedOperations ||= key in before;
      return { histories: { ...before, [key]: afterInvocation(history, operation) } };
    }
    const operation: Operation = completed(
      history.open.find(({ id }) => id === full.index)!,
      full,
      0,
    );
    const after = afterCompletion(model, history, operation);
    check!.hasInput ||= event.type === 'ok' && this.hasRelatedOperations;
    if (after.orders.length > 0 || check!.skipped !== null) return { histories: { ...before, [key]: after } };
    return { property: check!.name, message: `no order of the operations explains ${describe(model, operation)}` };
  }
}
