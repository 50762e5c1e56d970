import type { AnyProtocol } from '../../engine/index.js';
import { protocolNamed, type Settings } from '../../harness/index.js';
import { exportsOfKind } from '../../harness/exported-scenarios.js';
import type { Evaluation } from '../../harness/instances/reloaded-protocols.js';
import { isProtocol } from '../../harness/schema/is-protocol.js';
import { protocolFileSettings, settingFiles } from '../../harness/protocol-settings.js';

/** The protocols that `--set protocol=FILE` has brought to this page. */
export class SettingProtocols {
  private readonly files = new Map<string, { readonly protocol: AnyProtocol; readonly evaluate: () => Evaluation }>();

  /** @param evaluate evaluates the file, which the command has shown to have one protocol */
  register(file: string, evaluate: () => Evaluation): void {
    const exported = Object.fromEntries(evaluate().exported.entries());
    const [protocol] = exportsOfKind(exported, isProtocol, (scenario) => scenario.protocol);
    if (protocol !== undefined) this.files.set(file, { protocol, evaluate });
  }

  /** Returns a file that the settings name and this page lacks. */
  missingFile(settings: Settings | undefined): string | undefined {
    return settingFiles(settings).find((file) => !this.files.has(file));
  }

  /** Returns the settings for `withSettings`, with an object for each protocol. No file may be missing. */
  loaded(settings: Settings): Record<string, string | AnyProtocol> {
    const loaded: Record<string, string | AnyProtocol> = { ...settings };
    for (const [path, file] of protocolFileSettings(settings)) loaded[path] = this.files.get(file)!.protocol;
    if (typeof loaded['protocol'] === 'string') loaded['protocol'] = protocolNamed(loaded['protocol']);
    return loaded;
  }

  /** Returns a function that evaluates the files of a scenario and of its settings again, if there are any. */
  evaluator(
    settings: Settings | undefined,
    ofScenario: (() => Evaluation) | undefined,
  ): (() => Evaluation) | undefined {
    const ofSettings = settingFiles(settings).map((file) => this.files.get(file)!.evaluate);
    if (ofSettings.length === 0) return ofScenario;
    const all = ofScenario === undefined ? ofSettings : [ofScenario, ...ofSettings];
    return () => ({ exported: all.flatMap((evaluate) => evaluate().exported), nodeProperties: {} });
  }
}
