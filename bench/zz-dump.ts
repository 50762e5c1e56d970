// @ts-nocheck
import { catalogue } from '../scenarios/index.js';
for (const s of catalogue)
  if (s.kind === 'scenario') console.log(s.name, JSON.stringify(s.swarm), s.faults?.length ? 'F' : '');
