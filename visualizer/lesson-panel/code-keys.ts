const STEP = '  ';
const OPENS = /[{([]$/;

/**
 * Lets a text field be used for code: a new line begins below the one before, and Tab indents. Escape leaves the field, so that Tab goes on
 * from there.
 *
 * @returns whether the key is done with
 */
export function typeCode(field: HTMLTextAreaElement, { key, shiftKey }: KeyboardEvent): boolean {
  if (key === 'Escape') field.blur();
  else if (key === 'Tab' && !shiftKey) insert(STEP);
  else if (key === 'Enter') insert(`\n${indentAfter(field.value.slice(0, field.selectionStart))}`);
  else return false;
  return true;
}

/** How far the line after this text is indented. */
function indentAfter(text: string): string {
  const line = text.slice(text.lastIndexOf('\n') + 1);
  const indent = /^ */.exec(line)![0];
  return OPENS.test(line.trimEnd()) ? indent + STEP : indent;
}

/** Puts another text into a field, in a way that can be undone. */
export function replaceCode(field: HTMLTextAreaElement, text: string): void {
  field.focus();
  field.select();
  insert(text);
  field.setSelectionRange(0, 0);
  field.scrollTop = 0;
}

/** As if it were typed, so that it can be undone. */
function insert(text: string): void {
  // Nothing else in a browser keeps the list of what can be undone.
  document.execCommand('insertText', false, text);
}
