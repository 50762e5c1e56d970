import { UsageError, type NotChecked } from '../../../engine/index.js';
import type { RunOptions } from '../../check/scenario-run.js';
import { parseWith } from '../../fields/problems.js';
import { readScript } from '../../script/read-script.js';
import { StillRun } from '../../script/scripted-run.js';
import { fieldsText, valueText } from '../../script/value-text.js';
import type { InferredStep } from '../infer-steps.js';
import { functionEntries } from '../model-names.js';
import { withShortNames, type ModelStep, type ModelTrace } from '../model-steps.js';
import { PICKS, withRecordedActions } from '../recorded-actions.js';
import type { Replay, ReplayAccount, ReplayStep } from '../replay.js';
import { actionText, type ScriptLine } from '../step-lines.js';
import { ModelShapes, nodeName } from './model-shapes.js';
import type { Compared, Specification, SpecificationTrace, Translation } from './specification.js';
import { protocolNamed } from '../../built-in-protocols.js';

/** Replays a trace of a published specification with its built-in mapping. */
export class SpecificationReplay implements Replay {
  readonly run: StillRun;
  readonly mapping: string;
  readonly length: number;
  private readonly steps: readonly ModelStep[];
  /** The variables of the model, apart from those that only record the action. */
  private readonly variables: readonly string[];
  private readonly translation: Translation;
  private readonly checked = new Set<string>();
  private readonly inferred: InferredStep[] = [];
  /** The steps that changed nothing, and whose action the trace does not name or the specification does not have. */
  private readonly unexplained: number[] = [];

  /** @throws UsageError if the trace does not come from the specification */
  constructor(
    private readonly trace: ModelTrace,
    private readonly specification: Specification,
    options: Pick<RunOptions, 'bug' | 'host'>,
  ) {
    const { steps, recorder = '' } = withRecordedActions(trace, (action) => specification.actions.includes(action));
    const written = Object.keys(steps[0]?.state ?? {});
    const plainNames = written.map((name) => name.split('::').at(-1)!).map((name) => [name, name] as const);
    const shortNames = [...plainNames, ...Object.entries(specification.aliases ?? {})];
    const renamed = steps.map((step) => ({ ...step, state: step.state && withShortNames(step.state, shortNames) }));
    const parsed = parseTrace(renamed, trace.file, specification);
    const settings = Object.entries(specification.settings(parsed)).map(([key, value]) => fieldsText({ [key]: value }));
    this.mapping = `the mapping ${specification.name}`;
    const { scenario, seed } = readScript(settings.join('\n'), this.mapping, protocolNamed);
    this.run = new StillRun(scenario, { seed, ...options });
    this.steps = steps;
    this.translation = specification.translate(parsed, this.run);
    this.length = (this.translation.violation?.index ?? steps.length - 1) + 1;
    const aboutActions = [PICKS, recorder.split('.')[0]];
    const variables = Object.entries(steps[0]!.state!).filter(([name]) => !aboutActions.includes(name));
    this.variables = Object.keys(withShortNames(Object.fromEntries(variables), shortNames));
  }

  step(index: number): ReplayStep {
    const step = this.steps[index]!;
    const move = this.translation.move(index);
    const isNamed = this.specification.actions.includes(step.action ?? '');
    const action = move.action ?? actionText(step);
    if (!isNamed && move.isFault === true) this.inferred.push({ step: index, action, alternatives: [], fault: true });
    if (!isNamed && move.action === null) this.unexplained.push(index);
    return {
      action,
      lines: this.whileRunning(move.lines ?? []),
      differences: () => this.differences([...(move.compared?.() ?? []), ...this.translation.compared(index)]),
      violations: () => move.violations?.() ?? [],
      limit: () => move.limit?.(),
    };
  }

  aftermath(): Iterable<ScriptLine> {
    return this.whileRunning(this.translation.aftermath?.() ?? []);
  }

  account(): ReplayAccount {
    const { violation, partial } = this.translation;
    const others = this.variables.filter((name) => !this.checked.has(name));
    const notChecked: NotChecked[] = [
      ...Object.entries(partial).map(([check, reason]) => ({ check, reason })),
      ...others.map((check) => ({ check, reason: 'not compared' })),
      ...this.stepsLeftOut(),
    ];
    const undecided = violation
      ? `the model violates ${violation.invariant} at step ${violation.index}, and the compared variables match, but the protocol violates no invariant`
      : null;
    const isPassing = violation === null || this.trace.isPassing === true;
    return { checked: [...this.checked], notChecked, undecided, inferred: this.inferred, isPassing };
  }

  private stepsLeftOut(): NotChecked[] {
    const { unexplained, length, steps } = this;
    const idle = {
      check: `${unexplained.length === 1 ? 'step' : 'steps'} ${unexplained.join(', ')}`,
      reason: 'no variable shows which action was taken, so nothing was replayed',
    };
    const later = {
      check: `the steps after step ${length - 1}`,
      reason: `the model already violates ${this.translation.violation?.invariant} there`,
    };
    return [...(unexplained.length > 0 ? [idle] : []), ...(length < steps.length ? [later] : [])];
  }

  private *whileRunning(lines: Iterable<string>): Iterable<ScriptLine> {
    for (const text of lines) {
      yield { text, line: 1 };
      if (this.run.simulation.ending !== null) return;
    }
  }

  private differences(values: readonly Compared[]): string[] {
    for (const { variable } of values) this.checked.add(variable);
    return values
      .filter(({ model, ours }) => valueText(model) !== valueText(ours))
      .map(
        ({ variable, of, model, ours }) =>
          `${variable} of ${of} is ${valueText(ours)}; in the model: ${valueText(model)}`,
      );
  }
}

function parseTrace<State>(
  steps: readonly ModelStep[],
  file: string,
  specification: Specification<State>,
): SpecificationTrace<State> {
  const refusal = (problem: string): UsageError =>
    new UsageError(
      'trace',
      `${file} is not a trace of ${specification.title}: ${problem}`,
      'for another model, write a mapping file and pass it to --map',
    );
  if (steps.length === 0 || steps.some(({ state }) => state === null)) throw refusal('it has no states');
  const written = steps.map(({ state }) => state!);
  const servers = (functionEntries(written[0]![specification.servers]) ?? []).map(([server]) => nodeName(server));
  if (servers.length === 0) throw refusal(`it has no variable ${specification.servers} with a value for each server`);
  const schema = specification.state(new ModelShapes(servers));
  const states = written.map((state, index) => {
    const parsed = parseWith(schema, state);
    if ('data' in parsed) return parsed.data;
    const { path, message } = parsed.problems[0]!;
    throw refusal(`state ${index + 1}: ${path.length === 0 ? '' : `${path.join('.')}: `}${message}`);
  });
  const actions = steps.map(({ action, picks }) =>
    action !== null && specification.actions.includes(action) ? { name: action, args: Object.values(picks) } : null,
  );
  return { file, servers, states, actions };
}
