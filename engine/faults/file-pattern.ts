/** True if a file's name matches a pattern in which `*` stands for any characters. */
export function matchesFile(pattern: string, name: string): boolean {
  const [first, ...parts] = pattern.split('*') as [string, ...string[]];
  const last = parts.pop();
  if (last === undefined) return name === pattern;
  let offset = first.length;
  for (const part of parts) {
    const index = name.indexOf(part, offset);
    if (index < 0) return false;
    offset = index + part.length;
  }
  return name.startsWith(first) && name.slice(offset).endsWith(last);
}

/** Returns a pattern for the files that have the same purpose as this one: `00af-0003.snap` becomes `*-*.snap`. */
export function patternOfFile(name: string): string {
  return name.replaceAll(/[\da-z]+/gi, (word) => (/\d/.test(word) ? '*' : word));
}
