import type { Command } from 'commander';
import type { Settings } from '../../harness/index.js';

interface SettingFlags {
  readonly set?: Settings;
  readonly vary?: Readonly<Record<string, readonly string[]>>;
}

/** @throws UsageError if a duration in `--set` or `--vary` lacks its unit */
export async function checkSettings(command: Command): Promise<void> {
  const { set = {}, vary = {} } = command.opts<SettingFlags>();
  const fixed = Object.entries(set);
  const varied = Object.entries(vary).flatMap(([path, values]) => values.map((text) => [path, text] as const));
  // Most commands have no number to check, and start sooner without the schema.
  if (![...fixed, ...varied].some(([, text]) => /[1-9]/.test(text))) return;
  const { requireUnits } = await import('../../harness/schema/duration-units.js');
  requireUnits(fixed, '--set ');
  requireUnits(varied, '--vary ');
}
