import { leads, seeksToLead } from '../embed/leading-role.js';

/** How a role looks: never by colour alone. */
export interface RoleStyle {
  readonly shape: 'hexagon' | 'circle' | 'diamond' | 'square' | 'triangle' | 'pentagon' | 'star';
  /** A custom property of the style sheet. */
  readonly colour: '--leader' | '--follower' | '--candidate' | '--role-a' | '--role-b' | '--role-c';
  /** Leads, so its lane shows a thick band. */
  readonly leads: boolean;
}

const FOLLOWS = /^non-|follower|following|backup|replica|participant|acceptor|secondary|slave|member|idle/i;

type Shape = RoleStyle['shape'];
/** For roles that neither lead nor follow, and for a second one of either kind. */
const OTHER_SHAPES: readonly Shape[] = ['square', 'triangle', 'pentagon', 'star', 'diamond', 'circle', 'hexagon'];
const OTHER_COLOURS = ['--role-a', '--role-b', '--role-c'] as const;

/** A sign for each role. Those that lead, seek to lead, or follow look the same in all protocols, and no two roles of a run share a shape. */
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
  // Roles with a usual sign first, so that no other takes it.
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
