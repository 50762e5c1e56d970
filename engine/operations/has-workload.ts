/** True if the clients make requests of their own accord, from `operations` or from a session. */
export function hasWorkload(
  clients: { readonly operations?: readonly unknown[] | undefined; readonly session?: unknown } | undefined,
): boolean {
  return clients?.session !== undefined || (clients?.operations?.length ?? 0) > 0;
}
