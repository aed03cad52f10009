import { bug } from '../../../bugs.js';
import { database } from '../../../database.js';

export async function POST(request) {
  const { product } = await request.json().catch(() => ({}));
  if (!Number.isInteger(product)) return new Response('Name a product', { status: 400 });
  const client = await database.connect();
  try {
    await client.query('INSERT INTO cart VALUES ($1)', [product]);
    return Response.json({ product });
  } finally {
    if ((await bug()) !== 'pool-leak') client.release();
  }
}
