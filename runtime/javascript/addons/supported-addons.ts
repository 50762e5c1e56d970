const NAMES = ['better-sqlite3', 'sqlite3', 'libsql', 'bcrypt', 'argon2', '@node-rs/argon2', '@node-rs/bcrypt'];

/** True if the native addon of the package with this name works in a simulation. */
export function isAddonSupported(packageName: string): boolean {
  return NAMES.includes(packageName);
}
