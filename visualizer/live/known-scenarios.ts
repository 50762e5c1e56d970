import { readRepro, type Repro } from '../../analysis/diagnosis/index.js';
import { scenarioOf } from '../../analysis/diagnosis/repro/run-repro.js';
import { withSettings, type Scenario } from '../../harness/index.js';
import { fieldSettings, hasModulesPerNode } from '../../harness/instances/modules-setting.js';
import { ReloadedProtocols, type Evaluation } from '../../harness/instances/reloaded-protocols.js';
import { asBuiltIn } from '../../harness/wording/edit-advice.js';
import { catalogueWhere, scenarioNamed } from '../../scenarios/catalogue.js';
import { presentGoalName } from '../../teaching/exercises/goal-names.js';
import { needsCommand } from './dropped-scenario.js';
import { SettingProtocols } from './setting-protocols.js';

export interface LoadedRun {
  readonly repro: Repro;
  /** The scenario with the repro's settings, but without its plan. */
  readonly known: Scenario;
  readonly scenario: Scenario;
}

/** The scenarios that a page can run: the catalogue, and the user's own. */
export class KnownScenarios {
  readonly settingProtocols = new SettingProtocols();
  private readonly own = new Map<string, Scenario>();
  private readonly evaluators = new WeakMap<Scenario, () => Evaluation>();

  /** @param evaluate evaluates the scenario's files again, for a run in which each node has its own modules */
  register(scenario: Scenario, evaluate?: () => Evaluation): void {
    if (evaluate !== undefined) this.evaluators.set(scenario, evaluate);
    this.own.set(scenario.name, scenario);
  }

  /**
   * @param file the name of the repro in error messages
   * @throws UsageError if the repro is invalid, or needs a file that this page does not have
   */
  read(text: string, file?: string): LoadedRun {
    return this.load(readRepro(text, file ?? 'the run'), file);
  }

  /** Like `read`, for a repro that has been parsed. */
  load(repro: Repro, file = repro.file): LoadedRun {
    const missing = this.missingCode(repro);
    if (missing !== undefined) throw needsCommand(`this page does not contain ${missing}`, file ?? repro.scenario);
    const own = this.ownScenario(repro);
    const named = own ?? scenarioNamed(repro.scenario);
    if (named.kind === 'experiment') throw new Error(`${named.name} is an experiment; run it from the command line`);
    const settings = this.settingProtocols.loaded(fieldSettings(repro.settings));
    const shared = withSettings(own === undefined ? asBuiltIn(named) : named, settings);
    const evaluate =
      hasModulesPerNode(repro.settings) && this.settingProtocols.evaluator(repro.settings, this.evaluators.get(named));
    const known = evaluate ? new ReloadedProtocols(shared, evaluate).perNode() : shared;
    return { repro, known, scenario: scenarioOf(known, repro) };
  }

  /** Names the file that a repro needs and this page lacks, if there is one. */
  private missingCode(repro: Repro): string | undefined {
    const { scenario, file, settings } = repro;
    const protocol = this.settingProtocols.missingFile(settings);
    if (protocol !== undefined) return `the protocol ${protocol}`;
    if (file === undefined || this.ownScenario(repro) !== undefined) return undefined;
    const isBuiltIn = catalogueWhere(({ name }) => name === scenario).length > 0;
    return isBuiltIn ? undefined : `${file}, which defines the scenario ${scenario}`;
  }

  private ownScenario({ scenario }: Repro): Scenario | undefined {
    return this.own.get(scenario) ?? this.own.get(presentGoalName(scenario));
  }
}
