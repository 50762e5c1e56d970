import { createRequire } from 'node:module';
import type * as Acorn from 'acorn';
import type * as Lexer from 'cjs-module-lexer';
import type * as Sucrase from 'sucrase';

interface Libraries {
  readonly acorn: typeof Acorn;
  readonly 'cjs-module-lexer': typeof Lexer;
  readonly sucrase: typeof Sucrase;
}

/** Loads a parser on first use. A CommonJS program usually needs none, and each takes 10 to 300 ms to load. */
export function library<Name extends keyof Libraries>(name: Name): Libraries[Name] {
  return createRequire(import.meta.url)(name) as Libraries[Name];
}
