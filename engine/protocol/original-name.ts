import type { AnyProtocol } from './protocol.js';

/** Returns the name of the protocol from which this one was forked, or its own name if it is no fork. */
export function originalName({ name, forkOf }: Pick<AnyProtocol, 'name' | 'forkOf'>): string {
  return forkOf ?? name;
}

/** Like `originalName`, for the header of a trace or for one of its parts. */
export function originalInTrace({ protocol, forkOf }: { readonly protocol: string; readonly forkOf?: string }): string {
  return forkOf ?? protocol;
}
