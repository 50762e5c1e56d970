import { z } from 'zod';
import { nearestName } from '../../checkers/values.js';
import { isRegion, linksBetween, regionNames } from './regions.js';
import { duration, linkRule, name, types, whom } from './schema-parts.js';

const networkFields = z.strictObject({
  ...linkRule,
  links: z
    .array(z.strictObject({ from: whom.optional(), to: whom.optional(), types, ...linkRule }))
    .optional()
    .describe('Links that behave otherwise'),
  regions: z
    .record(name, name)
    .optional()
    .describe('Where nodes and clients are: regions of AWS such as eu-west-1, or cities such as dublin'),
  transport: z
    .enum(['datagram', 'connection'])
    .optional()
    .describe('Messages for themselves (the default), or connections: in order, and sent again when lost'),
  retransmit: duration.optional(),
  notice: duration.optional(),
});

/** Regions become links of their latency, which the scenario's own links override. */
export const network = networkFields.transform(({ regions, ...rest }, context) => {
  if (regions === undefined) return rest;
  for (const [place, region] of Object.entries(regions)) {
    if (isRegion(region)) continue;
    const like = nearestName(region, regionNames);
    const meant = like === undefined ? '' : `; did you mean ${like}?`;
    const message = `a region or a city was expected (${regionNames.slice(0, 4).join(', ')}, …)${meant}`;
    context.addIssue({ code: 'custom', path: ['regions', place], message, input: region });
    return z.NEVER;
  }
  return { ...rest, links: [...linksBetween(regions), ...(rest.links ?? [])] };
});
