// Vite builds the page's HTML and CSS. The plugins in this file add its scripts, so that it is a single offline file.

import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { compileFunction } from 'node:vm';
import { deflateRawSync } from 'node:zlib';
import { build, type InputOptions, type OutputChunk, type Plugin as BundlerPlugin } from 'rolldown';
import { defineConfig, type Plugin } from 'vite';
import { viteSingleFile } from 'vite-plugin-singlefile';
import { licenceNotices } from '../tools/licences.js';
import { styleSheets } from '../tools/style-sheets.js';

const here = fileURLToPath(new URL('.', import.meta.url));
const root = fileURLToPath(new URL('../', import.meta.url));
const SIMULATION_FOLDERS = ['base', 'engine', 'protocols', 'checkers'].map((name) => `${root}${name}/`);
const BROWSER: InputOptions = {
  platform: 'browser',
  resolve: { extensionAlias: { '.js': ['.ts', '.tsx', '.js'] } },
  transform: { target: 'es2022' },
  checks: { pluginTimings: false },
};

/** Bundles an entry point into a single browser script. */
async function scriptOf(entry: string, treeshake: InputOptions['treeshake'] = true): Promise<OutputChunk> {
  const { output } = await build({
    ...BROWSER,
    input: here + entry,
    treeshake,
    plugins: [styleSheets],
    write: false,
    output: { format: 'iife', minify: true, codeSplitting: false },
  });
  return output[0];
}

/** Gives each protocol's figure, overviews and narration a chunk of their own (see source/protocol-views.ts). */
function viewsByProtocol(): BundlerPlugin {
  const viewsOf = (name: string): string[] =>
    ['figure', 'overviews', 'narration'].filter((view) => existsSync(`${root}protocols/${name}/${view}.ts`));
  const camelCase = (name: string): string => name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase());
  const exportsOf = (name: string): string[] =>
    viewsOf(name).map((view) => {
      const file = JSON.stringify(`${root}protocols/${name}/${view}.ts`);
      return `export { ${camelCase(`${name}-${view}`)} as ${view} } from ${file};`;
    });
  const loaders = readdirSync(`${root}protocols`)
    .filter((name) => name !== 'parts' && viewsOf(name).length > 0)
    .map((name) => `['${name}', () => import('virtual:views/${name}')]`);
  return {
    name: 'views-by-protocol',
    resolveId: {
      filter: { id: /^virtual:|\/protocols\/(figures|narrations)\.js$/ },
      handler: (source) => (source.startsWith('virtual:') ? source : `${here}source/protocol-views.ts`),
    },
    load: {
      filter: { id: /^virtual:/ },
      handler: (id) =>
        id === 'virtual:view-loaders'
          ? `export const viewLoaders = new Map([${loaders.join(',')}]);`
          : exportsOf(id.slice('virtual:views/'.length)).join('\n'),
    },
  };
}

/** Bundles the visualizer into one chunk for start-up and one for each `import()`, plus the chunks that these share. */
async function pageChunks(): Promise<readonly OutputChunk[]> {
  const { output } = await build({
    ...BROWSER,
    input: `${here}main.tsx`,
    // The page needs only a few helpers of the engine, which itself runs in the worker.
    treeshake: {
      moduleSideEffects: (id) => !SIMULATION_FOLDERS.some((folder) => id.startsWith(folder)),
      // Without this, the definitions of the levels would bring along the checkers' tables.
      manualPureFunctions: ['Lattice', 'Object.keys'],
    },
    plugins: [styleSheets, viewsByProtocol()],
    write: false,
    output: {
      format: 'cjs',
      exports: 'named',
      minify: true,
      // No bundler reads this code again.
      comments: { annotation: false },
      chunkFileNames: '[name].js',
      codeSplitting: { groups: [{ name: 'start-up', tags: ['$initial'] }] },
    },
  });
  return output.filter((file) => file.type === 'chunk');
}

/** Returns a chunk and all chunks that it requires, directly or indirectly. */
function withImports(first: OutputChunk, all: readonly OutputChunk[]): Set<OutputChunk> {
  const found = new Set([first]);
  for (const { imports } of found) for (const chunk of all) if (imports.includes(chunk.fileName)) found.add(chunk);
  return found;
}

/** Returns the script that registers a chunk with source/chunk-loader.ts. */
function definitionOf({ fileName, code, dynamicImports }: OutputChunk): string {
  // In CommonJS output, `import('./a.js')` becomes `Promise.resolve().then(() => require('./a.js'))`.
  const linked = code.replaceAll(
    /Promise\.resolve\(\)(?=\.then\(\(\)=>require\((["`][^"`]+["`])\))/g,
    'pageChunks.unpack($1)',
  );
  const missed = dynamicImports.find((name) => name !== fileName && !new RegExp(`unpack\\(.\\./${name}`).test(linked));
  if (missed !== undefined) throw new Error(`cannot find the import of ${missed} in the output for ${fileName}`);
  return `pageChunks.define("./${fileName}",function(exports,require){"use strict";${linked}\n});`;
}

function packed(script: string): string {
  return deflateRawSync(script, { level: 9 }).toString('base64');
}

/** Returns the source of every lesson by name, in file order. */
function lessons(): Readonly<Record<string, string>> {
  const folder = `${root}teaching/lessons/`;
  const files = readdirSync(folder)
    .filter((file) => file.endsWith('.md'))
    .sort();
  return Object.fromEntries(
    files.map((file) => [file.replace(/^\d+-|\.md$/g, ''), readFileSync(folder + file, 'utf8')]),
  );
}

/** Renders the first page, for which it runs the introductions. */
async function firstPage(): Promise<string> {
  const { output } = await build({
    ...BROWSER,
    input: `${here}first-page/prerender.tsx`,
    // Only a browser can draw the thumbnails of the other scenarios.
    external: [/busiest-still/],
    plugins: [styleSheets],
    treeshake: { moduleSideEffects: false },
    write: false,
    output: { format: 'cjs', codeSplitting: false },
  });
  const exports = {} as { firstPageMarkup(texts: Readonly<Record<string, string>>): string };
  compileFunction(output[0].code, ['exports'], { filename: 'prerender.js' })(exports);
  return exports.firstPageMarkup(lessons());
}

function textElement(attributes: string, text: string): string {
  return `<script type="text/plain" ${attributes}>${text}</script>`;
}

/** Returns the page's script elements: start-up, the packed chunks, the engine's worker and the licence notices. */
async function scriptElements(verdict: OutputChunk): Promise<string> {
  const [chunks, loader, engine] = await Promise.all([
    pageChunks(),
    scriptOf('source/chunk-loader.ts'),
    scriptOf('live/engine-worker.ts', { moduleSideEffects: (id) => id.endsWith('jitless-schemas.ts') }),
  ]);
  const main = chunks.find(({ isEntry }) => isEntry)!;
  const atStart = withImports(main, chunks);
  const startUp = `${loader.code}${[...atStart].map(definitionOf).join('')}pageChunks.require("./${main.fileName}");`;
  const given = { lessons: lessons(), verdictProgram: verdict.code };
  // `embedRun` leaves out the elements that are marked with `data-playground`.
  const isPlayground = ({ name }: OutputChunk): boolean => name === 'playground-view';
  const chunkElement = (chunk: OutputChunk): string => {
    const needs = [...withImports(chunk, chunks)].filter((one) => one !== chunk && !atStart.has(one));
    const attributes = [
      ...(isPlayground(chunk) ? ['data-playground'] : []),
      `data-chunk="./${chunk.fileName}"`,
      ...(needs.length === 0 ? [] : [`data-needs="${needs.map(({ fileName }) => `./${fileName}`).join(' ')}"`]),
    ];
    return textElement(attributes.join(' '), packed(definitionOf(chunk)));
  };
  const notices = (of: readonly OutputChunk[]): string => licenceNotices(of.flatMap(({ moduleIds }) => moduleIds));
  return [
    `<script type="module">${startUp.replaceAll(/<(?=\/script|!--)/gi, '\\x3C')}</script>`,
    ...chunks.filter((chunk) => !atStart.has(chunk)).map(chunkElement),
    textElement('id="engine"', packed(`${engine.code}\nObject.assign(self, ${JSON.stringify(given)});`)),
    textElement('data-licences', notices([...chunks.filter((chunk) => !isPlayground(chunk)), engine, verdict])),
    textElement('data-playground data-licences', notices(chunks.filter(isPlayground))),
  ].join('\n');
}

/** Adds the scripts to the page, and writes the browser script that the CLI embeds in each `check --html` report. */
function scripts(): Plugin {
  let verdict: OutputChunk;
  return {
    name: 'scripts',
    transformIndexHtml: {
      order: 'post',
      async handler(html) {
        verdict = await scriptOf('verdict/main.tsx');
        const [markup, elements] = await Promise.all([firstPage(), scriptElements(verdict)]);
        return html.replace('<div id="app">', (app) => markup + app).replace('</body>', () => `${elements}\n</body>`);
      },
    },
    writeBundle: () => writeFileSync(`${root}dist/visualizer/verdict.js`, verdict.code),
  };
}

export default defineConfig({
  root: here,
  logLevel: 'warn',
  publicDir: false,
  plugins: [scripts(), viteSingleFile()],
  build: {
    outDir: '../dist/visualizer',
    emptyOutDir: true,
    modulePreload: false,
    target: 'es2022',
    rolldownOptions: { input: `${here}page.html`, checks: { pluginTimings: false } },
  },
});
