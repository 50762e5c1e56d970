/** Converts the name of a stream, or the key of a choice, in a file of an earlier release. */
export function withPresentLabel(name: string): string {
  return name.replace(/^fault\.whom\b/, 'fault.target');
}
