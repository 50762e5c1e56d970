import { parse, type Node } from 'acorn';

/**
 * Instruments a program so that every loop iteration calls `onLoopIteration` with the loop's line number.
 *
 * @throws SyntaxError if the program does not parse.
 */
export function countLoops(program: string): string {
  const added: { readonly at: number; readonly text: string }[] = [];
  const options = { ecmaVersion: 'latest', locations: true, allowReturnOutsideFunction: true } as const;
  visit(parse(program, options) as Node, ({ type, loc, body }) => {
    if (body === undefined || !/^(For|While|DoWhile)/.test(type)) return;
    const call = `onLoopIteration(${loc!.start.line});`;
    if (body.type === 'BlockStatement') added.push({ at: body.start + 1, text: call });
    else added.push({ at: body.start, text: `{${call}` }, { at: body.end, text: '}' });
  });
  let [from, counted] = [0, ''];
  for (const { at, text } of added.sort((a, b) => a.at - b.at)) {
    counted += program.slice(from, at) + text;
    from = at;
  }
  return counted + program.slice(from);
}

type Visited = Node & { readonly body?: Node };

function visit(node: Visited, see: (node: Visited) => void): void {
  see(node);
  for (const part of Object.values(node).flat() as unknown[])
    if (typeof part === 'object' && part !== null && 'type' in part) visit(part as Visited, see);
}
