import type * as Bash from 'unbash';
import { library } from '../../../javascript/loader/libraries.js';
import { lineBreaksIn, scriptError, type Location, type Script } from './script.js';

export const SHELL_HINT = 'splitbrain interprets the script and starts no real shell; move its SQL to a .sql file';

/** The text that each node's offsets refer to. Backquotes that contain escapes have a text of their own. */
const sources = new WeakMap<Bash.SyntaxNode, Script>();

/** @throws UsageError for a syntax error, also within a substitution */
export function parseScript(script: Script): Bash.Script {
  const { parse, forEachChild } = library('unbash');
  const visit = (node: Bash.SyntaxNode, source: Script): void => {
    sources.set(node, source);
    if (node.type === 'Script' && node.errors?.[0]) throw unsupportedSyntax(node, node.errors[0].pos);
    forEachChild(node, (child) => {
      const text = child.type === 'Script' ? child.source : undefined;
      visit(child, text === undefined ? source : { ...locationOf(node), text });
    });
  };
  const tree = parse(script.text);
  visit(tree, script);
  return tree;
}

export function locationOf(node: Bash.SyntaxNode, offset = node.pos): Location {
  const { file, line, text } = sources.get(node)!;
  return { file, line: line + lineBreaksIn(text.slice(0, offset)) };
}

export function unsupportedSyntax(node: Bash.SyntaxNode, offset = node.pos): Error {
  const [rest] = /^.{0,30}/.exec(sources.get(node)!.text.slice(offset))!;
  const problem = `invalid or unsupported shell syntax at ${rest ? `"${rest}"` : 'the end of the line'}`;
  return scriptError(locationOf(node, offset), problem, SHELL_HINT);
}
