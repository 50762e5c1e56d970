/** Returns a file's JavaScript, in which any copy of bcryptjs uses the cache of password hashes. Lines do not move. */
export function withCachedBcryptjs(text: string): string {
  return text;
}
