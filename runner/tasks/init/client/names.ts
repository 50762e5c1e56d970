/** The conventions by which the names of routes and fields show their purpose. */

const CREATION = /^(create|add|new|invite|open|place|start)$/;
const FILLER = /^(api|rest|v\d+|controller|json)$/;
const NAME_WORDS_MAX = 6;

/** Splits `userId`, `user_id` and `/user/id` alike. */
export function wordsOf(name: string): string[] {
  return (name.match(/[A-Z]+\d*(?![a-z])|[A-Z]?[a-z]+\d*/g) ?? []).map((word) => word.toLowerCase());
}

const matching =
  (pattern: RegExp) =>
  (name: string): boolean =>
    pattern.test(wordsOf(name).join(' '));

export const isPassword = matching(
  /pass ?(word|wd|phrase)|pwd|\b(new|old|cur|current|confirm|re|user|admin)?(pass|pw|psw)\d?\b/,
);
export const isCsrf = matching(/[cx]srf|authenticity|request ?verification/);
export const isCredential = matching(
  /^tokens$|token(?!s| type)|secret|[cx]srf|credential|(api|access|private|license|app|client|master|subscription|encryption|signing|auth|admin|service|webhook|ssh) ?key|sess(ion)? ?(id|key)|(pass|auth|access|verification|recovery|backup|security|mfa|fa|invite|reset) ?code|card ?number|security answer|\b(auth|authorization|authentication|bearer|jwt|cookie|session|sid|sig|signature|hmac|hash|nonce|t?otp|pin|cv[cv]|mnemonic)$/,
);
export const isId = matching(/\b([a-z]?id|[gu]uid|ids)$/);
export const isEmail = matching(/\be?mail\b(?! verified)/);
export const isAccountName = matching(/\be?mail\b|user ?name|^(user|login|identifier|identity|account|handle)$/);
/** True for a field whose values often have to differ. */
export const isKey = matching(
  /(?<!first |last |country |currency )(name|mail|title|slug|code|key|sku|handle|alias)$|^custom/,
);
export const isLogin = matching(/\b((log|sign) ?(in|on)\b|(authenticate|auth|local|sessions?|tokens?)$)/);
export const isRegistration = matching(
  /\b(register|registrations?|sign ?up)\b|\b(users?|accounts?|setup|install|admin)$/,
);
export const isAboutAccess = matching(
  /auth|\b((log|sign) ?in|verify|confirm|reset|callback|activate|magic|mfa|fa|t?otp)\b/,
);

/** These routes concern a session even without a password. Other languages help with sanitized recordings. */
const LOGIN_WORD =
  '(log|sign) ?(in|on)|authenticate|entrar|ingresar|iniciar sesion|connexion|anmelden|einloggen|accedi|inloggen|zaloguj';
const OTHER_SESSION_WORD =
  'sign ?up|register|registration|oauth2? token|(auth|tokens?|sessions?) refresh|refresh (token|session)|^refresh$|registr(o|ar|ieren|ati)|cadastr(o|ar)|inscription';

export const isLoginRoute = matching(new RegExp(`\\b(${LOGIN_WORD})\\b`));
const hasOtherSessionWord = matching(new RegExp(`\\b(${OTHER_SESSION_WORD})\\b`));
/** True for the route of a registration or a refresh. `/events/{}/register` concerns an event. */
export const isOtherSessionRoute = (route: string): boolean => !route.includes('{}') && hasOtherSessionWord(route);
/** True for the name of a remote procedure such as `login`, `auth.signUp` or `user/register`. */
export function isSessionOperation(value: string): boolean {
  const verb = /^(?:[a-z]+[./:])?([a-z][A-Za-z_-]{1,20})$/.exec(value)?.[1] ?? '';
  return new RegExp(`^(${LOGIN_WORD}|${OTHER_SESSION_WORD})$`).test(wordsOf(verb).join(' '));
}

const isProtocolField = matching(
  /^(method( name)?|operation name|action|intent|typename|(grant |response )?type|strategy|provider|scope|roles?)$/,
);
/** True for a value that selects what the application does, as in `grant_type=password`. */
export function isProtocolValue(name: string, value: string): boolean {
  return isSessionOperation(value) || (isProtocolField(name) && /^[A-Za-z][A-Za-z_./: -]{0,80}$/.test(value));
}

export function isSessionHeader(name: string): boolean {
  return isCredential(name) && !/idempoten/.test(name);
}

export function isLogout(method: string, path: string): boolean {
  return /(log|sign)[-_]?(out|off)/i.test(path) || (method === 'DELETE' && /(session|token)s?(\/me)?\/?$/.test(path));
}

export function camelCase(words: readonly string[]): string {
  return words.map((word, i) => (i === 0 ? word : word[0]!.toUpperCase() + word.slice(1))).join('');
}

export function singular(word: string): string {
  return word.replace(/ies$/, 'y').replace(/(?<=ss|x|[cs]h)es$|(?<![su])s$/, '');
}

/** Returns the words of each segment of a path, except for `{parameters}`. */
function segmentsOf(path: string): string[][] {
  return path
    .replace(/\{[^}]*\}/g, '')
    .split('/')
    .map((segment) => wordsOf(segment).filter((word) => !FILLER.test(word)))
    .filter(({ length }) => length > 0);
}

/** Returns `taskList` for `/cards/{id}/task-lists`, `/task-list/create` and `taskListId`. */
export function nounOf(path: string): string {
  const segments = segmentsOf(path).map((words) =>
    words.includes('invite') ? ['invitation'] : words.filter((word) => !CREATION.test(word) && !/^ids?$/.test(word)),
  );
  return singular(camelCase(segments.findLast(({ length }) => length > 0) ?? []));
}

/** True if a POST to the path seems to create an object, as `/orders` does and `/orders/{id}/pay` does not. */
export function isCreation(path: string): boolean {
  const words = path.endsWith('}') ? [] : (segmentsOf(path).at(-1) ?? []);
  return words.some((word) => CREATION.test(word)) || (words.length > 0 && singular(words.at(-1)!) !== words.at(-1));
}

/** The name has at least two words, so it is neither a keyword nor the name of one of the client's helpers. */
export function requestName(method: string, path: string, operationId = ''): string {
  const given = segmentsOf(operationId).flat();
  const named = segmentsOf(path.replace(/\w+(?=\/\{)/g, singular)).flat();
  const derived = [given[0] ?? wordsOf(method)[0] ?? 'send', ...(named.length > 0 ? named : ['home']).slice(-3)];
  return camelCase(given.length > 1 ? given.slice(0, NAME_WORDS_MAX) : derived);
}

/** Returns the name, with a number if it is taken, and takes it. */
export function takeName(wanted: string, taken: Set<string>): string {
  let name = wanted;
  for (let i = 2; taken.has(name); i++) name = `${wanted}${i}`;
  taken.add(name);
  return name;
}
