import { readFileSync } from 'node:fs';
import { parse } from 'acorn';
import { transform } from 'sucrase';
import * as engine from '../../engine/index.js';
import { asFunction, withHooks } from '../../harness/instances/instrument.js';
import { ModuleInstance, type OwnModule } from '../../harness/instances/module-instance.js';
import { withOwnInstances } from '../../teaching/exercises/own-instances.js';

/** Changes to a model answer. Each key is a fragment that occurs exactly once, and its value replaces it. */
export type Edits = Readonly<Record<string, string>>;

/** Answers to an exercise, as edits of its model answer. */
export interface Answers {
  /** The exercise whose model answer is edited, if it is another one. */
  readonly model?: string;
  /** Edits that every answer includes. */
  readonly base?: Edits;
  readonly correct: Readonly<Record<string, Edits>>;
  readonly wrong: readonly {
    /** The number of the goal that is meant to detect these answers, counted from 1. */
    readonly goal: number;
    readonly violates: string | RegExp;
    readonly answers: Readonly<Record<string, Edits>>;
  }[];
}

/** Returns the source of an exercise's model answer, with the edits applied in order. */
export function answerTo(exercise: string, edits: Edits = {}, file = exercise): string {
  const model = readFileSync(new URL(`${exercise}/${file}.ts`, import.meta.url), 'utf8');
  return Object.entries(edits).reduce(
    (source, [from, to]) => {
      const parts = source.split(from);
      if (parts.length !== 2) throw new Error(`${exercise}.ts: expected "${from}" once, found ${parts.length - 1}`);
      return parts.join(to);
    },
    model.replace('../../../engine/index.js', 'splitbrain'),
  );
}

const STORE = readFileSync(new URL('store.ts', import.meta.url), 'utf8').replace('../../engine/index.js', 'splitbrain');

function moduleOf(source: string): OwnModule {
  const { code } = transform(source, { transforms: ['typescript', 'imports'], disableESTransforms: true });
  const run = new Function(`return ${asFunction(withHooks(code, parse).script)}`)() as OwnModule[0];
  return [run, { '../store.js': 1 }];
}

/** Loads a submission as `grade` does: with an instance for each node, and without checking types. */
export function protocolOf(source: string): engine.AnyProtocol {
  const modules = [source, STORE].map(moduleOf);
  const { protocol } = new ModuleInstance(modules, () => engine).load();
  return withOwnInstances(protocol as engine.AnyProtocol, modules, () => engine);
}
