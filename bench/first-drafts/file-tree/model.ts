import { defineModel } from 'splitbrain/checkers';
import { isFile, type Args } from './shape.js';

type Tree = Record<string, { parent: string | null; value: number | null }>;

export const model = defineModel({
  name: 'tree',
  init: (): Tree => ({ '/': { parent: null, value: null } }),
  reads: ['stat'],
  requests: {
    stat: (tree: Tree, { name }: Args) => (name in tree ? { ...tree[name] } : 'missing'),
    make(tree: Tree, { name, to, value }: Args) {
      if (name in tree) return 'exists';
      if (!(to in tree)) return 'no such directory';
      tree[name] = { parent: to, value: isFile(name) ? value : null };
      return 'ok';
    },
    remove(tree: Tree, { name }: Args) {
      if (!(name in tree)) return 'missing';
      if (Object.values(tree).some(({ parent }) => parent === name)) return 'not empty';
      delete tree[name];
      return 'ok';
    },
    move(tree: Tree, { name, to }: Args) {
      if (!(name in tree)) return 'missing';
      if (!(to in tree)) return 'no such directory';
      for (let above: string | null = to; above !== null; above = tree[above]!.parent)
        if (above === name) return 'loop';
      tree[name]!.parent = to;
      return 'ok';
    },
  },
});
