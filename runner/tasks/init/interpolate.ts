const TOKEN = /\$\$|\$([A-Za-z_]\w*)|\$\{([A-Za-z_]\w*)(:?[-+?]|(?=\}))|\}|[^$}]+|\$/g;

/**
 * Substitutes variables by the rules of the Compose Specification: `$A`, `${A}`, `${A:-default}`, `${A:+other}`, their
 * forms without a colon, and `$$`. Deviation: `${A:?error}` is no error, and an unclosed `${` stays as it is.
 *
 * @param unset supplies the value of a variable that has neither a value nor a default
 */
export function interpolate(
  text: string,
  variables: ReadonlyMap<string, string>,
  unset: (name: string) => string,
): string {
  const open: { before: string; token: string; name: string; operator: string }[] = [];
  let result = '';
  for (const [token, bare, braced, operator] of text.matchAll(TOKEN)) {
    if (bare !== undefined) result += variables.get(bare) ?? unset(bare);
    else if (braced !== undefined) {
      open.push({ before: result, token, name: braced, operator: operator! });
      result = '';
    } else if (token === '}' && open.length > 0) {
      const inner = open.pop()!;
      const given = variables.get(inner.name);
      const value = given === '' && inner.operator.startsWith(':') ? undefined : given;
      if (inner.operator.endsWith('+')) result = inner.before + (value === undefined ? '' : result);
      else result = inner.before + (value ?? (inner.operator.endsWith('-') ? result : unset(inner.name)));
    } else result += token === '$$' ? '$' : token;
  }
  return open.map(({ before, token }) => before + token).join('') + result;
}
