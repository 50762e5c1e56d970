/**
 * Formats a scenario and its settings: `raft/happy-path network.loss=0.1`.
 *
 * @param leftOut the name of a setting to omit
 */
export function configurationText(
  { scenario, settings }: { readonly scenario: string; readonly settings: Readonly<Record<string, string>> },
  leftOut?: string,
): string {
  const shown = Object.entries(settings).filter(([name]) => name !== leftOut);
  return [scenario, ...shown.map(([name, value]) => `${name}=${value}`)].join(' ');
}
