import { asUsageError } from '../argument-errors.js';
import { bytesText, mapBytes } from '../content/bytes.js';
import { locateProblem } from '../content/content-walker.js';
import { isHistoryKept } from '../config.js';
import { askedLists } from './asked-lists.js';
import type { ScriptedOperation } from './clients-config.js';
import type { HistoryEvent, Value } from '../history.js';
import type { Kernel } from '../kernel/kernel.js';
import type { Endpoint, EventId } from '../kernel/numbers.js';
import { copiesOf } from '../layout/parts-of.js';
import { nodeKindOf } from '../protocol/node-kind.js';
import type { Plain, Writable } from '../protocol/shape.js';
import type { Micros } from '../time.js';
import { GrowingList } from '../trace/growing-list.js';
import { NONE } from '../trace/log.js';
import { resultOf } from '../operations/jepsen-form.js';
import { latenciesOf, LatencyRecord, defaultWindow, type Latencies } from '../operations/latencies.js';
import type { OpenOperation } from './open-operation.js';
import { OperationLedger } from './operation-ledger.js';
import { RequestFates } from './request-fates.js';

/** Records the invocations and completions of client operations in the form that the checkers read. */
export class ClientHistory {
  /** Every issued operation except the final reads, in the form of a script entry. */
  readonly asked: ScriptedOperation[] = [];
  readonly ledger: OperationLedger;
  private readonly window: Micros;
  private readonly noted = new GrowingList<HistoryEvent>();
  private count = 0;
  /**
   * Running latency statistics, used only when the history is not kept (null otherwise). In that mode, each operation
   * is added to these statistics and to the digest, and is then discarded.
   */
  private readonly measured: LatencyRecord | null;

  constructor(private readonly kernel: Kernel) {
    const { until, latencyWindow } = kernel.config;
    this.ledger = new OperationLedger(kernel);
    this.window = latencyWindow ?? defaultWindow(until);
    this.measured = isHistoryKept(kernel.config) ? null : new LatencyRecord(this.window);
    // The engine cannot tell which packets of a program carry a request or its reply.
    const seesRequests = nodeKindOf(kernel.config.protocol).client === undefined;
    if (kernel.config.recordsFates === true && seesRequests) kernel.fates = new RequestFates(kernel.nodes.count);
  }

  toArray(): readonly HistoryEvent[] {
    return this.noted.toArray();
  }

  /**
   * Returns a function that computes the latency statistics on demand. Most runs are part of a search over many seeds,
   * which never reads these statistics.
   * @param history the complete history of the run
   */
  latencies(history: readonly HistoryEvent[]): () => Latencies {
    const { window } = this;
    const { now } = this.kernel;
    let figures = this.measured?.finish(now);
    return () => (figures ??= latenciesOf(history, window, now));
  }

  /**
   * Records the invocation or completion of an operation.
   * @param from the node that replied, or `NONE`
   */
  note(
    open: OpenOperation,
    type: HistoryEvent['type'],
    value: Value,
    from: Endpoint,
    cause: EventId,
    error?: string,
  ): EventId {
    const { kernel } = this;
    const { key } = open;
    const { request } = open.operation;
    // Add the fields in the order in which they should be printed, and omit those without a value.
    const event: Writable<HistoryEvent> = {
      index: this.count++,
      time: kernel.now,
      type,
      process: open.process,
      f: request,
    } as HistoryEvent;
    this.hash(value, event);
    if (key !== undefined) event.key = this.withBytesAsText(key);
    // Checkers treat `undefined` as an unknown result, which matches any state. A node that replies with `undefined`
    // means "no value", so store null.
    const reply = open.result ?? null;
    event.value = this.withBytesAsText((type === 'ok' ? resultOf(request, value, reply) : value) ?? null);
    if (error !== undefined) event.error = error;
    if (key === undefined && type !== 'invoke' && Array.isArray(open.value)) askedLists.set(event, open.value);
    if (from !== NONE) event.node = kernel.endpointName(from);
    if (kernel.nodes.groups.clientGroups > 1) event.nodeGroup = this.groupOf(open);
    if (type === 'invoke') event.args = open.args;
    else if (type === 'ok' || reply === false) event.reply = reply;
    else if (type === 'fail' && this.isAnswer(open, error)) event.isAnswer = true;
    kernel.fates?.noted(event, kernel.clientNames[open.client]!, open.sequence);
    if (this.measured === null) this.noted.push(event);
    else this.measured.note(event);
    return kernel.recorder.recordOperation(kernel.nodes.count + open.client, from, cause, event);
  }

  /** True if the scenario's model specifies this refusal. */
  isAnswer({ operation, args }: OpenOperation, error: string | undefined): boolean {
    return error !== undefined && this.kernel.config.isAnswer?.(operation.request, args, error) === true;
  }

  /** Notes the attempt whose reply is about to complete an operation. Only the time of the latest attempt is known. */
  noteServedAttempt(open: OpenOperation, attempt: number): void {
    const isLatestRetry = attempt > 1 && attempt === open.attempt;
    if (isLatestRetry && this.measured === null) this.ledger.servedRetries.set(this.count, open.askedAt);
  }

  /**
   * Appends a newly issued operation to `asked`, the list of script entries that reproduces the workload.
   * @param isTargeted true if the script entry must name the node that received the request
   */
  recordIssued({ client, operation, asked, route }: OpenOperation, isTargeted: boolean): void {
    if (this.measured !== null || operation.isFinal === true) return;
    const { kernel } = this;
    const { request, args, keep, turn } = operation;
    const scripted: Writable<ScriptedOperation> = {
      at: kernel.now,
      client: kernel.clientNames[client]!,
      request,
      args,
    };
    if (keep) scripted.keep = keep;
    if (turn !== undefined) scripted.session = turn.choices;
    if (route.group !== NONE && route.targets.length === 0)
      scripted.target = copiesOf(kernel.config)[route.group]!.name;
    else if (isTargeted) scripted.target = kernel.endpointName(asked);
    this.asked.push(scripted);
  }

  /** A script may send a client's request to another group than its own. */
  private groupOf({ route: { targets }, group }: OpenOperation): string {
    const { groups, ids } = this.kernel.nodes;
    const [first] = groups.range(targets[0] === undefined ? group : groups.of(targets[0]));
    return ids[first]!;
  }

  /** History formats and checkers have no byte arrays, so a history holds each as a string such as `0x01ff`. */
  private withBytesAsText(value: Value): Value {
    return this.kernel.walker.hasByteArrays ? (mapBytes(value as Plain, bytesText) as Value) : value;
  }

  private hash(value: Value, { type, f }: HistoryEvent): void {
    try {
      this.kernel.walker.hash(value);
    } catch (problem) {
      throw asUsageError(locateProblem(problem, value, `${type} ${f}`));
    }
  }
}
