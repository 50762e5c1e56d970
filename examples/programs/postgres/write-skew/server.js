import { createServer } from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
pool.on('error', () => {}).on('connect', (db) => db.on('error', () => {}));
const level = process.env.SERIALIZABLE === 'true' ? 'SERIALIZABLE' : 'REPEATABLE READ';

async function leave(name) {
  const db = await pool.connect();
  try {
    await db.query(`BEGIN ISOLATION LEVEL ${level}`);
    const others = await db.query('SELECT name FROM doctors WHERE on_call AND name <> $1', [name]);
    if (others.rowCount > 0) await db.query('UPDATE doctors SET on_call = false WHERE name = $1', [name]);
    await db.query('COMMIT');
    db.release();
  } catch (error) {
    db.release(error);
    throw error;
  }
}

const join = (name) => pool.query('UPDATE doctors SET on_call = true WHERE name = $1', [name]);

createServer(async (request, response) => {
  const change = request.method === 'DELETE' ? leave : join;
  // 40001 is a serialization failure, after which the transaction has been rolled back.
  await change(request.url.split('/').at(-1)).catch(({ code }) => (response.statusCode = code === '40001' ? 409 : 500));
  response.end();
}).listen(3000);
