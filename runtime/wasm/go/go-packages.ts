import { existsSync } from 'node:fs';
import { join, sep } from 'node:path';
import { runTool, type Tool } from '../toolchain.js';

const FILE_FIELDS = ['GoFiles', 'CgoFiles', 'CFiles', 'HFiles', 'SFiles', 'EmbedFiles', 'IgnoredGoFiles'] as const;

/** A package as `go list` describes it. */
export interface GoPackage extends Partial<Record<(typeof FILE_FIELDS)[number], readonly string[]>> {
  readonly ImportPath: string;
  readonly Name?: string;
  readonly Dir?: string;
  readonly Standard?: boolean;
  readonly Imports?: readonly string[];
  readonly Module?: {
    readonly Path: string;
    readonly Version?: string;
    readonly Dir?: string;
    readonly GoMod?: string;
  };
}

/** Lists the packages that match a pattern, each after its dependencies. */
export function listPackages(go: Tool, pattern: string, program: string): GoPackage[] {
  const fields = `-json=ImportPath,Name,Dir,Standard,Imports,Module,${FILE_FIELDS.join(',')}`;
  const listed = runTool(go, ['list', '-e', '-deps', fields, pattern], program);
  return JSON.parse(`[${listed.replaceAll('\n}\n{', '},{')}]`) as GoPackage[];
}

export function filesOf(packages: readonly GoPackage[]): string[] {
  const files = packages.flatMap((one) => [
    ...FILE_FIELDS.flatMap((field) => one[field] ?? []).map((name) => join(one.Dir!, name)),
    ...(one.Module?.GoMod === undefined ? [] : [one.Module.GoMod]),
  ]);
  return [...new Set(files)].filter((file) => existsSync(file));
}

export function isInside(path: string, folder: string): boolean {
  return folder !== '' && `${path}${sep}`.startsWith(`${folder}${sep}`);
}

/** Returns the folder by which a module built with -trimpath names the files of a package. */
export function trimmedFolder({ ImportPath, Module }: GoPackage): string {
  if (ImportPath === 'command-line-arguments' || ImportPath.startsWith('_/')) return '.';
  return Module?.Version === undefined
    ? ImportPath
    : `${Module.Path}@${Module.Version}${ImportPath.slice(Module.Path.length)}`;
}
