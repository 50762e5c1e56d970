import { isCreation, isId, nounOf, wordsOf } from './names.js';
import type { Endpoint } from './openapi.js';
import { fieldNames } from './sample-call.js';

/** The object that a parameter names, and the endpoints that can provide one, with the most likely first. */
export interface Reference {
  readonly noun: string;
  readonly field: string;
  /** 2 for the second of two objects, such as the receiver of a transfer, and otherwise 1. */
  readonly instance: number;
  readonly creators: readonly Endpoint[];
  readonly lists: readonly Endpoint[];
  /** The PUT that creates the object under a key of the client's choice. */
  readonly put: Endpoint | undefined;
}

const ROLE = /^(?:from|source|sender|(to|target|destination|recipient|receiver))(?![a-z])/;

const shapeOf = (path: string): string => path.replace(/\{[^}]*\}/g, '{}').replace(/\/$/, '');

/**
 * Returns undefined if a parameter of the endpoint `user` names no existing object.
 * @param collection the path before the parameter, if it is in the path
 */
export function referenceOf(
  endpoints: readonly Endpoint[],
  user: Endpoint,
  name: string,
  collection?: string,
): Reference | undefined {
  const [role = '', second] = ROLE.exec(name) ?? [];
  const field = name.slice(role.length) || 'id';
  const isInPath = collection !== undefined;
  const isParty = /^(from|to)$/.test(name) && user.method !== 'GET';
  const isCode = /^(code|sku)$/.test(name) && !isInPath;
  const owner = /^(.+)(_code|Code|_slug|Slug|_number|Number)$/.exec(field)?.[1];
  if (!isInPath && !isParty && !isCode && !isId(name) && owner === undefined) return undefined;
  const isNew = user.method === 'POST' && isCreation(user.path);
  const hasField = (one: Endpoint): boolean => fieldNames(one).includes(name);
  // `code` in POST /coupons/redeem names an existing coupon, but in POST /coupons a new one.
  if (isNew && !isInPath && (name === 'id' || (isCode && endpoints.find(hasField) === user))) return undefined;
  // `taskId` has its own noun, whereas `id`, `uuid` and `slug` take it from the path.
  const parent = collection ?? (isNew ? '' : user.path.replace(/[^/]*$/, ''));
  const noun = nounOf(owner ?? (isId(field) && wordsOf(field).length > 1 ? field : parent));
  const shapes = endpoints.map(({ path }) => shapeOf(path));
  const hasMembers = ({ path }: Endpoint): boolean => {
    const start = `${shapeOf(path)}/{}`;
    return shapes.some((shape) => shape.startsWith(start));
  };
  const others = endpoints.filter((one) => one !== user && !one.path.endsWith('}'));
  const sources = [
    ...others.filter(({ path }) => isInPath && shapeOf(path) === shapeOf(collection)),
    ...[
      ...others.filter(({ path }) => nounOf(path) === noun),
      ...others.filter(({ path }) => noun !== '' && wordsOf(nounOf(path)).at(-1) === wordsOf(noun).at(-1)),
      ...others.filter((one) => (isParty ? hasMembers(one) : isCode && hasField(one))),
    ].filter((one) => isCreation(one.path) || hasMembers(one)),
  ];
  return {
    noun,
    field,
    instance: second === undefined ? 1 : 2,
    creators: sources.filter(({ method }) => method === 'POST'),
    lists: sources.filter(({ method }) => method === 'GET'),
    put: endpoints.find(({ method }, i) => method === 'PUT' && shapes[i] === shapeOf(`${collection}{}`)),
  };
}
