// The typedoc plugin that divides each page of the API reference into main and advanced exports. The main ones are
// those on docs/reference/api.md, and each must exist.

import { readFileSync } from 'node:fs';

/** The start of a row on that page, with the name of an export and its import path. */
export const EXPORT_ROW = /^\| `(\w+)` \| `([^`]+)` \|/gm;

/** Returns the exports on docs/reference/api.md, each with its import path. */
export function mainExports() {
  const page = readFileSync(new URL('../docs/reference/api.md', import.meta.url), 'utf8');
  return [...page.matchAll(EXPORT_ROW)].map(([, name = '', path = '']) => ({ name, path }));
}

/** @param {import('typedoc').Application} app */
export async function load(app) {
  const { Comment, CommentTag, Converter } = await import('typedoc');
  // Anchors ignore case and are numbered in page order, so `readHistory` and the type `ReadHistory` must stay together.
  const main = new Set(mainExports().map(({ name, path }) => `${path} ${name.toLowerCase()}`));
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => {
    for (const { name, path } of mainExports()) {
      if (project.getChildByName([path, name]) === undefined)
        app.logger.error(`docs/reference/api.md lists ${name}, which ${path} does not export`);
    }
    for (const { name: path, children = [] } of project.children ?? []) {
      if (!path.startsWith('splitbrain')) continue;
      for (const exported of children) {
        const text = main.has(`${path} ${exported.name.toLowerCase()}`) ? 'Main exports' : 'Advanced';
        // A function's comment belongs to its signature.
        const commented = exported.comment ? exported : (exported.signatures?.[0] ?? exported);
        (commented.comment ??= new Comment()).blockTags.push(new CommentTag('@group', [{ kind: 'text', text }]));
      }
    }
  });
}
