import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';
import type * as Acorn from 'acorn';
import type * as Lexer from 'cjs-module-lexer';
import type * as Dotenv from 'dotenv';
import type * as Letterparser from 'letterparser';
import type * as Forge from 'node-forge';
import type * as Sucrase from 'sucrase';
import type * as Bash from 'unbash';

type Argon2 = (password: Buffer, salt: Buffer, options: object) => Uint8Array;

interface Libraries {
  readonly acorn: typeof Acorn;
  readonly 'cjs-module-lexer': typeof Lexer;
  readonly dotenv: typeof Dotenv;
  readonly letterparser: typeof Letterparser;
  readonly 'node-forge': typeof Forge;
  readonly sucrase: typeof Sucrase;
  readonly unbash: typeof Bash;
  readonly '@noble/hashes/argon2.js': Record<'argon2d' | 'argon2i' | 'argon2id', Argon2>;
}

/** Users do not install these libraries, because tools/bundle.js copies the parts that we need. */
const COPIES: Partial<Record<keyof Libraries, string>> = {
  unbash: 'unbash.cjs',
  '@noble/hashes/argon2.js': 'argon2.cjs',
};

/** Loads a library on first use. A CommonJS program usually needs none, and each takes 10 to 300 ms to load. */
export function library<Name extends keyof Libraries>(name: Name): Libraries[Name] {
  const copy = COPIES[name] && fileURLToPath(new URL(COPIES[name], import.meta.url));
  return createRequire(import.meta.url)(copy && existsSync(copy) ? copy : name) as Libraries[Name];
}
