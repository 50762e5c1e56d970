const INDENT = '  ';
const OPENS_BLOCK = /[{([]$/;

/**
 * Handles code-editor keys in a text area: Enter keeps the indentation, and Tab indents. Escape removes focus, so that
 * Tab can be used for navigation again.
 *
 * @returns true if the key was handled
 */
export function typeCode(field: HTMLTextAreaElement, { key, shiftKey }: KeyboardEvent): boolean {
  if (key === 'Escape') field.blur();
  else if (key === 'Tab' && !shiftKey) insert(INDENT);
  else if (key === 'Enter') insert(`\n${indentAfter(field.value.slice(0, field.selectionStart))}`);
  else return false;
  return true;
}

/** Returns the indentation for the line that follows `text`. */
function indentAfter(text: string): string {
  const line = text.slice(text.lastIndexOf('\n') + 1);
  const indent = /^ */.exec(line)![0];
  return OPENS_BLOCK.test(line.trimEnd()) ? indent + INDENT : indent;
}

/** Replaces the content of a text area as an undoable edit. */
export function replaceCode(field: HTMLTextAreaElement, text: string): void {
  field.focus();
  field.select();
  insert(text);
  field.setSelectionRange(0, 0);
  field.scrollTop = 0;
}

/** Inserts text as if it were typed, so that it can be undone. */
function insert(text: string): void {
  // `execCommand` is deprecated, but no other API preserves the browser's undo history.
  document.execCommand('insertText', false, text);
}
