import vm from 'node:vm';
import type { AnyNode } from 'acorn';
import { simulatedDate, temporal } from '../globals/clocks.js';
import { intlObject } from '../globals/locale.js';
import { randomDouble } from '../globals/randomness.js';
import { library } from '../loader/libraries.js';
import { forEachChild, variablesIn } from '../loader/syntax-tree.js';
import type { SimulatedProcess } from '../process/simulated-process.js';
import { moduleCopy, refusedMembers } from './module-copy.js';
import { shareMath } from '../math/portable-math.js';

/** `node:vm`. A new context has its own `Date`, `Intl`, `Temporal` and `Math`, so they are replaced there too. */
export function vmModule(process: SimulatedProcess): object {
  const createContext = (sandbox?: vm.Context, options?: vm.CreateContextOptions): vm.Context => {
    // With `DONT_CONTEXTIFY`, the context is the global object itself, which has every standard global.
    const given = new Set(typeof sandbox === 'object' ? Object.getOwnPropertyNames(sandbox) : []);
    const context = vm.createContext(sandbox, options);
    if (!given.has('Math')) {
      const math = vm.runInContext('Math', context) as Math;
      math.random = () => randomDouble(process);
      shareMath(context, math);
    }
    for (const [name, value] of Object.entries({ Date: simulatedDate(), Intl: intlObject(), Temporal: temporal }))
      if (!given.has(name)) Object.defineProperty(context, name, { value, writable: true, configurable: true });
    return context;
  };
  class Script extends vm.Script {
    readonly #code: string;

    constructor(code: string, options?: vm.ScriptOptions | string) {
      super(code, options);
      this.#code = String(code);
    }

    override runInThisContext(options?: vm.RunningScriptOptions): unknown {
      refuseDeclarations(process, this.#code);
      return super.runInThisContext(options);
    }

    override runInNewContext(sandbox?: vm.Context, options?: vm.RunningScriptInNewContextOptions): unknown {
      return this.runInContext(createContext(sandbox), options);
    }
  }
  return moduleCopy('vm', {
    createContext,
    Script,
    createScript: (code: string, options?: vm.ScriptOptions) => new Script(code, options),
    runInThisContext: (code: string, options?: vm.RunningCodeOptions | string): unknown =>
      new Script(code, options).runInThisContext(typeof options === 'string' ? {} : options),
    runInNewContext: (code: string, sandbox?: vm.Context, options?: vm.RunningCodeOptions): unknown =>
      vm.runInContext(code, createContext(sandbox), options),
    ...refusedMembers(process, 'vm', 'measureMemory SourceTextModule SyntheticModule', 'use vm.Script or import()'),
  });
}

/** The variables that a script declares in the real context can never be removed, so later runs would see them. */
function refuseDeclarations(process: SimulatedProcess, code: string): void {
  const { body } = library('acorn').parse(code, { ecmaVersion: 'latest' });
  const names = body.flatMap(variablesIn);
  const addHoisted = (node: AnyNode): void => {
    if (node.type === 'FunctionDeclaration' || (node.type === 'VariableDeclaration' && node.kind === 'var'))
      names.push(...variablesIn(node));
    if (!/Function|Class/.test(node.type)) forEachChild(node, addHoisted);
  };
  body.forEach(addHoisted);
  if (names.length === 0) return;
  throw process.refuse(
    `vm.runInThisContext to declare the global ${names[0]}`,
    'assign to globalThis instead, or wrap the script in a function',
  );
}
