/**
 * Characters that a terminal interprets or hides: control characters (including ESC and the 8-bit CSI), line and
 * paragraph separators, lone surrogates and bidirectional controls.
 */
const UNPRINTABLE = /[\p{Cc}\p{Cs}\p{Zl}\p{Zp}\u061c\u200e\u200f\u202a-\u202e\u2066-\u2069]/gu;

/**
 * Makes untrusted text safe to print on one line. Characters that a terminal would interpret are replaced by JSON
 * escapes, so JSON text keeps its meaning.
 */
export function legible(text: string): string {
  return text.replace(UNPRINTABLE, escaped);
}

function escaped(character: string): string {
  if (character === '\n') return String.raw`\n`;
  if (character === '\r') return String.raw`\r`;
  if (character === '\t') return String.raw`\t`;
  return String.raw`\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
