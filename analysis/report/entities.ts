const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' };

/** Returns a text as it is written in HTML or XML. */
export function withEntities(text: string): string {
  return text.replace(/[&<>"]/g, (character) => ENTITIES[character]!);
}
