import { expect, it } from 'vitest';
import { enclosingBlocks } from '../../../runtime/wasm/go/test/enclosing-blocks.js';

it.each([
  ['an endless loop', 'for {\nHERE\n}', ['loop']],
  ['a loop with a label and no condition', 'retry: for i := 0; ; i++ {\nHERE\n}', ['loop']],
  ['a counted loop', 'for i := 0; i < n; i++ {\nHERE\n}', []],
  ['the head of a range', 'for job := range HERE {\n}', ['loop']],
  ['the body of a range', 'for job := range jobs {\nHERE\n}', []],
  ['a loop that has ended', 'for {\n}\nHERE', []],
  ['a function within a loop', 'for {\ngo func() {\nHERE\n}()\n}', []],
  ['the body of a case', 'for {\nselect {\ncase <-a:\nHERE\n}\n}', ['case', 'loop']],
  ['the head of a case', 'for {\nselect {\ncase <-HERE:\n}\n}', ['loop']],
  ['the default of a select', 'for {\nselect {\ncase <-a:\ndefault:\nHERE\n}\n}', ['loop']],
  ['the case of a switch', 'for {\nswitch x {\ncase 1:\nHERE\n}\n}', ['loop']],
  ['braces in comments and literals', 'for {\n// }\nf("}", \'}\', `\n}`)\nHERE\n}', ['loop']],
])('reads %s', (_, body, blocks) => {
  const source = `func work() {\n${body}\n}`;
  const line = source.split('\n').findIndex((text) => text.includes('HERE')) + 1;
  expect(enclosingBlocks(source, line)).toEqual(blocks);
});
