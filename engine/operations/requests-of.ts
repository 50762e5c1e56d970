import { flattened } from '../../base/lists.js';

/** Lists the requests of some operations: the first request of each, followed by those in its `then`. */
export function requestsOf<Operation extends { readonly then?: readonly unknown[] | undefined }>(
  operations: readonly Operation[] = [],
): (Operation | NonNullable<Operation['then']>[number])[] {
  return flattened(operations.map((first) => [first, ...(first.then ?? [])]));
}
