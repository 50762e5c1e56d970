/** The components that `zoo --generic --behind` can put in front of a protocol. */
export const FRONT_PARTS = ['load-balancer', 'shard-router'] as const;

export type FrontPart = (typeof FRONT_PARTS)[number];

/** Returns the name of a protocol's generic scenario, alone or behind a component. */
export function genericName(protocol: string, behind?: FrontPart): string {
  return behind === undefined ? `${protocol}/generic` : `${protocol}/generic-behind-${behind}`;
}
