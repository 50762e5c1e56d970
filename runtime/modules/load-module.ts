import { readFileSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { dirname } from 'node:path';
import { compileFunction } from 'node:vm';
import { transform } from 'sucrase';
import { programFiles } from '../process/call-site.js';
import { outsideProcess, type SimulatedProcess } from '../process/simulated-process.js';
import { builtIn } from './built-ins.js';

type Compiled = (...args: unknown[]) => void;
const compiled = new Map<string, Compiled>();
const instances = (): Map<string, { exports: unknown }> => new Map();

function compile(path: string): Compiled {
  programFiles.add(path);
  const text = readFileSync(path, 'utf8').replace(/^#!.*/, '');
  const wrap = (code: string): Compiled =>
    compileFunction(code, ['exports', 'require', 'module', '__filename', '__dirname'], { filename: path }) as Compiled;
  try {
    return wrap(path.endsWith('.json') ? `module.exports = ${text}` : text);
  } catch {
    return wrap(transform(text, { transforms: ['typescript', 'imports'], disableESTransforms: true }).code);
  }
}

/** Evaluates a file in a process, as `require` does. Each process has its own instance of every module. */
export function requireFile(process: SimulatedProcess, path: string): unknown {
  const modules = process.local(instances);
  if (modules.has(path)) return modules.get(path)!.exports;
  if (!compiled.has(path))
    compiled.set(
      path,
      outsideProcess(() => compile(path)),
    );
  const module = { exports: {} };
  modules.set(path, module);
  const require = (name: string): unknown =>
    isBuiltin(name)
      ? builtIn(process, name.replace(/^node:/, ''))
      : requireFile(process, createRequire(path).resolve(name));
  compiled.get(path)!.call(module.exports, module.exports, require, module, path, dirname(path));
  return module.exports;
}

/** Starts a file as the main module of a process, and returns its exports once any top-level `await` has finished. */
export async function runMain(process: SimulatedProcess, path: string): Promise<unknown> {
  return requireFile(process, path);
}
