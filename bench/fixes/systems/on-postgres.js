import { createRequire } from 'node:module';
import { serveCounter } from './counter.js';

const { Pool } = createRequire(new URL('../../../examples/programs/postgres/package.json', import.meta.url))('pg');
const pool = new Pool({ host: 'db', user: 'app' }).on('error', () => {});

serveCounter({
  read: async () => (await pool.query('SELECT total FROM counter')).rows[0].total,
  write: (total) => pool.query('UPDATE counter SET total = $1', [total]),
  add: () => pool.query('UPDATE counter SET total = total + 1'),
});
