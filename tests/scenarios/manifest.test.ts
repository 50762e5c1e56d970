import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { manifest } from '../../scenarios/manifest.js';
import { folders, generatedFiles, protocols, root } from '../../tools/register.js';

function foldersIn(path: string): string[] {
  return readdirSync(root + path, { withFileTypes: true }).flatMap((entry) =>
    entry.isDirectory() ? [entry.name] : [],
  );
}

describe('the manifest', () => {
  it('lists every protocol folder exactly once', () => {
    const onDisk = foldersIn('protocols').filter((name) => name !== 'parts');
    expect([...protocols].sort()).toEqual(onDisk.sort());
  });

  it('lists every catalogue folder', () => {
    expect([...folders].sort()).toEqual(
      foldersIn('scenarios')
        .filter((name) => existsSync(`${root}scenarios/${name}/index.ts`))
        .sort(),
    );
  });

  it.each(folders)('loads %s from the folder of that name', (folder) => {
    expect(String(manifest[folder]!.load)).toContain(`/${folder}/index.`);
  });

  it('matches the generated files (update them with `npm run register`)', async () => {
    for (const { path, text } of await generatedFiles()) expect(readFileSync(root + path, 'utf8'), path).toBe(text);
  });
});
