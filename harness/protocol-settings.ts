import { isCodeFile } from './code-file.js';

/* The settings that name a protocol. Only the host and the visualizer can load the files in them. */

type Texts = Readonly<Record<string, string>>;

/** True for `protocol` and `parts.PART.protocol`. */
export function isProtocolSetting(path: string): boolean {
  return /^(parts\.[^.]+\.)?protocol$/.test(path);
}

/** Returns the settings that name a protocol's file. Its path is relative to the working directory. */
export function protocolFileSettings(settings: Texts = {}): [path: string, file: string][] {
  return Object.entries(settings).filter(([path, text]) => isProtocolSetting(path) && isCodeFile(text));
}

/** Returns the files of the protocols that the settings name. */
export function settingFiles(settings: Texts = {}): string[] {
  return [...new Set(protocolFileSettings(settings).map(([, file]) => file))];
}

/** Returns the settings with another path for each protocol's file. */
export function withMovedFiles(settings: Texts, move: (file: string) => string): Texts {
  const moved = protocolFileSettings(settings).map(([path, file]) => [path, move(file)] as const);
  return { ...settings, ...Object.fromEntries(moved) };
}
