/** The names of the entries that only prepare a check. */
const PREPARATIONS = ['final reads', 'warm start'];

/** True if a passing result says no more than that nothing threw, given the checks that a report lists as performed. */
export function checksNothing(checked: readonly string[]): boolean {
  return checked.every((check) => PREPARATIONS.includes(check));
}
