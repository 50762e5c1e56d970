import { markCaption, type Narration } from '../parts/narration.js';
import type { LoadBalancer } from './shape.js';

export const loadBalancerNarration: Narration<LoadBalancer> = {
  caption(step) {
    const { id, before, after } = step;
    const chosen = after.volatile.servers.find(({ sent }, i) => sent > (before.volatile?.servers[i]?.sent ?? 0));
    return (
      markCaption(step, {
        'marked-unhealthy': ({ server }) => ({
          decisive: `${server} has failed its health checks, so ${id} takes it out of rotation`,
        }),
        'marked-healthy': ({ server }) => `${server} passes the health checks of ${id} again`,
        ejected: ({ server }) => ({
          decisive: `Too many calls to ${server} have failed, so ${id} ejects it for a while`,
        }),
        readmitted: ({ server }) => `${id} gives the ejected server ${server} another chance`,
        'failed-open': ({ server }) => `No server is in rotation, so ${id} tries ${server} anyway`,
        retried: ({ server }) => `After a failed call to ${server}, ${id} tries another server`,
      }) ??
      (chosen && { routine: `${id} picks ${chosen.id} for the request` })
    );
  },
};
