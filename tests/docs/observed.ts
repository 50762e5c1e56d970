import ts from 'typescript';

/**
 * Compiles an example to JavaScript that calls `shown(line, value, text)` for each line ending in `// => text`. The
 * value is that of the line's expression or declaration. `text` is null if the line has no value.
 */
export function observed(text: string): string {
  const source = ts.createSourceFile('example.ts', text, ts.ScriptTarget.Latest, true);
  const edits: { readonly at: number; readonly insert: string }[] = [];
  for (const [index, line] of text.split('\n').entries()) {
    const expected = /\/\/ => (.*)$/.exec(line)?.[1]?.trim();
    if (expected === undefined) continue;
    const expression = expressionEndingIn(source, index);
    if (expression === null) {
      edits.push({ at: source.end, insert: `\nshown(${index + 1}, undefined, null);` });
      continue;
    }
    edits.push({ at: expression.getStart(), insert: `shown(${index + 1}, (` });
    edits.push({ at: expression.end, insert: `), ${JSON.stringify(expected)})` });
  }
  let changed = text;
  for (const { at, insert } of edits.toSorted((a, b) => b.at - a.at)) {
    changed = changed.slice(0, at) + insert + changed.slice(at);
  }
  const compilerOptions = {
    target: ts.ScriptTarget.ES2023,
    module: ts.ModuleKind.ESNext,
    verbatimModuleSyntax: true,
  };
  return ts.transpileModule(changed, { compilerOptions }).outputText;
}

function expressionEndingIn(source: ts.SourceFile, line: number): ts.Expression | null {
  let found: ts.Expression | null = null;
  const visit = (node: ts.Node): void => {
    if (source.getLineAndCharacterOfPosition(node.end).line === line) {
      if (ts.isExpressionStatement(node)) found = node.expression;
      else if (ts.isVariableDeclaration(node)) found = node.initializer ?? null;
    }
    ts.forEachChild(node, visit);
  };
  visit(source);
  return found;
}
