import { isYaml } from '../files/files.js';
import { importedFiles, specifiersIn } from './imported-files.js';

const OWN_OR_BUILT_IN = /^(\.|node:assert|splitbrain(\/scenarios|\/checkers|\/protocols\/[\w-]+)?$)/;
/** Programs and computed imports lead to files that the text does not name. */
const HIDDEN_IMPORT = /\b(import|require)\s*\(|\bprograms['"]?\s*:/;

/**
 * True if a scenario consists only of TypeScript and YAML files that use no package but splitbrain. The scenario loader
 * then evaluates all of its code. Node would import JavaScript files and packages by itself, and keep them for good.
 */
export function isSelfContained(file: string): boolean {
  const files = [...importedFiles([file])];
  return files.length > 0 && files.every(([path, text]) => isEvaluatedByLoader(path, text));
}

function isEvaluatedByLoader(path: string, text: string): boolean {
  if (HIDDEN_IMPORT.test(text)) return false;
  if (isYaml(path)) return !/\.[cm]?js\b/.test(text);
  return /\.m?ts$/.test(path) && specifiersIn(text).every((specifier) => OWN_OR_BUILT_IN.test(specifier));
}
