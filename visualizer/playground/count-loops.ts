import { parse, type Statement } from 'acorn';
import { instrument, type InstrumentedCode } from '../../harness/instances/instrument.js';

/**
 * Instruments a program so that every loop iteration calls `onLoopIteration` with the loop's line number.
 *
 * @throws SyntaxError if the program does not parse.
 */
export function countLoops(program: string): InstrumentedCode {
  return instrument(program, parse, (node) => {
    if (!('body' in node) || !/^(For|While|DoWhile)/.test(node.type)) return [];
    const { type, start, end } = node.body as Statement;
    const call = `onLoopIteration(${node.loc!.start.line});`;
    if (type === 'BlockStatement') return [{ at: start + 1, text: call }];
    return [
      { at: start, text: `{${call}` },
      { at: end, text: '}' },
    ];
  });
}
