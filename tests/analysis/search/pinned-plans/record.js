// Pins the plans of this checkout: `npm run pin`. Run it only when a change is meant to alter them, and explain why in the
// commit.

import { writeFileSync } from 'node:fs';
import { planHashes } from './plan-hashes.js';

writeFileSync(new URL('plans.json', import.meta.url), `${JSON.stringify(await planHashes(), null, 2)}\n`);
