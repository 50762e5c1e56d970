import type { AnyNode, Program } from 'acorn';
import { posixPath } from '../../../../base/node/native-paths.js';
import { unlessFailed } from '../load-failure.js';
import { ModuleInterface } from '../module-interface.js';
import { isPath, resolveModule } from '../resolve-module.js';
import { isTypeScript, sourceText } from '../source-files.js';
import { forEachChild } from '../syntax-tree.js';

/** True if the code may refer to a const enum of another file, or to a module that has only declarations. */
export function mayUseDeclarations(file: string, program: Program): boolean {
  const { requests, imports } = new ModuleInterface(program);
  const targets = requests.map(({ specifier }) =>
    unlessFailed(() => resolveModule(specifier, posixPath(file), 'import')),
  );
  if (requests.some(({ specifier }, i) => isPath(specifier) && targets[i] === undefined)) return true;
  return enumLikeNames(program).some((name) => {
    const entry = imports.get(name);
    if (entry === undefined) return !(name in globalThis);
    const target = targets[entry.request] ?? '';
    if (entry.name === null || target.startsWith('node:')) return false;
    return !isTypeScript(target) || /\bconst\s+enum\b/.test(sourceText(target));
  });
}

/** Returns a name that the code uses like an enum, although it is not imported, declared or one of Node's globals. */
export function ambientEnumIn(program: Program): string | undefined {
  const { imports } = new ModuleInterface(program);
  return enumLikeNames(program).find((name) => !imports.has(name) && !(name in globalThis));
}

/** Returns the capitalized names that the code neither declares nor uses, except to read a member. */
function enumLikeNames(program: Program): string[] {
  const [owners, others] = [new Set<string>(), new Set<string>()];
  const visit = (node: AnyNode): void => {
    if (node.type === 'Identifier') others.add(node.name);
    else if (node.type === 'MemberExpression' && node.object.type === 'Identifier') {
      owners.add(node.object.name);
      if (node.computed) visit(node.property);
    } else if (node.type !== 'ImportDeclaration') {
      if (
        node.type === 'CallExpression' &&
        node.callee.type === 'MemberExpression' &&
        node.callee.object.type === 'Identifier'
      )
        others.add(node.callee.object.name);
      forEachChild(node, visit);
    }
  };
  visit(program);
  return [...owners].filter((name) => /^[A-Z]/.test(name) && !others.has(name));
}
