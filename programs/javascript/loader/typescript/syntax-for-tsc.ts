import type { AnyNode } from 'acorn';
import { library } from '../libraries.js';
import { forEachChild } from '../syntax-tree.js';

export interface FoundSyntax {
  readonly syntax: 'a decorator' | 'an accessor field' | 'a namespace with values' | 'a JSX pragma';
  readonly line: number;
}

const NAMESPACE = /(?<=(^|[;{}])[ \t]*)(export +)?(namespace|module) +[\w$.]+(?=\s*\{)/gm;
/** Sucrase would drop a namespace unseen, so each becomes the body of an `if` with this condition. */
const MARKER = '__namespace';
const JSX_PRAGMA = /\/\*[\s*]*@jsx(Frag|ImportSource|Runtime)?\s/;

/** Lists the syntax that sucrase cannot compile. The list may be incomplete if there is a decorator or a syntax error. */
export function syntaxForTsc(file: string, text: string): FoundSyntax[] {
  const hasJsx = file.endsWith('x');
  const pragma = hasJsx ? text.search(JSX_PRAGMA) : -1;
  if (pragma >= 0) return [{ syntax: 'a JSX pragma', line: lineAt(text, pragma) }];
  let code = '';
  try {
    ({ code } = library('sucrase').transform(text.replace(NAMESPACE, `if (${MARKER})`), {
      transforms: hasJsx ? ['typescript', 'jsx'] : ['typescript'],
      disableESTransforms: true,
    }));
    const allowed = { allowImportExportEverywhere: true, allowReturnOutsideFunction: true };
    return foundIn(library('acorn').parse(code, { ecmaVersion: 'latest', sourceType: 'module', ...allowed }), code);
  } catch (error) {
    // Sucrase leaves these two in its output, where they stop the parser.
    const { pos = 0 } = error as { readonly pos?: number };
    const line = lineAt(code, pos);
    if (code[pos] === '@') return [{ syntax: 'a decorator', line }];
    return /\baccessor\s+$/.test(code.slice(0, pos)) ? [{ syntax: 'an accessor field', line }] : [];
  }
}

function foundIn(program: AnyNode, code: string): FoundSyntax[] {
  const found: FoundSyntax[] = [];
  const visit = (node: AnyNode): void => {
    if (namespaceBody(node)?.some((inner) => inner.type !== 'EmptyStatement' && namespaceBody(inner) === undefined))
      found.push({ syntax: 'a namespace with values', line: lineAt(code, node.start) });
    forEachChild(node, visit);
  };
  visit(program);
  return found;
}

function namespaceBody(node: AnyNode): readonly AnyNode[] | undefined {
  if (node.type !== 'IfStatement' || node.test.type !== 'Identifier' || node.test.name !== MARKER) return undefined;
  return node.consequent.type === 'BlockStatement' ? node.consequent.body : undefined;
}

function lineAt(text: string, offset: number): number {
  return text.slice(0, offset).split('\n').length;
}
