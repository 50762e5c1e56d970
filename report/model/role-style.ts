import { leads, seeksToLead } from '../embed/leading-role.js';

/** The appearance of a role. Roles differ in shape as well as colour, for accessibility. */
export interface RoleStyle {
  readonly shape: 'hexagon' | 'circle' | 'diamond' | 'square' | 'triangle' | 'pentagon' | 'star';
  /** A CSS custom property. */
  readonly colour: '--leader' | '--follower' | '--candidate' | '--role-a' | '--role-b' | '--role-c';
  /** True for leader roles, which are drawn as a thick band in the node's lane. */
  readonly leads: boolean;
}

const FOLLOWS = /^non-|follower|following|backup|replica|participant|acceptor|secondary|slave|member|idle/i;

type Shape = RoleStyle['shape'];
/**
 * The shapes used for roles other than leader, candidate and follower, and for any role whose usual shape is already in
 * use.
 */
const OTHER_SHAPES: readonly Shape[] = ['square', 'triangle', 'pentagon', 'star', 'diamond', 'circle', 'hexagon'];
const OTHER_COLOURS = ['--role-a', '--role-b', '--role-c'] as const;

/**
 * Assigns a style to each role. Leaders, candidates and followers look the same in every protocol, and no two roles in
 * a run share a shape.
 */
export function roleStyles(names: Iterable<string>): ReadonlyMap<string, RoleStyle> {
  const styles = new Map<string, RoleStyle>();
  const taken = new Set<Shape>();
  const free = (wanted: Shape | undefined): Shape => {
    const shape =
      wanted !== undefined && !taken.has(wanted) ? wanted : (OTHER_SHAPES.find((one) => !taken.has(one)) ?? 'square');
    taken.add(shape);
    return shape;
  };
  let others = 0;
  // Assign the standard roles first, so that other roles cannot take their shapes.
  for (const name of [...names].sort((a, b) => Number(isUsual(b)) - Number(isUsual(a)))) {
    if (styles.has(name)) continue;
    if (seeksToLead(name)) styles.set(name, { shape: free('diamond'), colour: '--candidate', leads: false });
    else if (leads(name)) styles.set(name, { shape: free('hexagon'), colour: '--leader', leads: true });
    else if (FOLLOWS.test(name)) styles.set(name, { shape: free('circle'), colour: '--follower', leads: false });
    else styles.set(name, { shape: free(undefined), colour: OTHER_COLOURS[others++ % 3]!, leads: false });
  }
  return styles;
}

function isUsual(name: string): boolean {
  return seeksToLead(name) || leads(name) || FOLLOWS.test(name);
}
