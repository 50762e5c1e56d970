/** True for the path of a TypeScript or JavaScript module. */
export function isCodeFile(path: unknown): path is `${string}s` {
  return typeof path === 'string' && /\.m?[jt]s$/i.test(path);
}
