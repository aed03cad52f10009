import { notFound } from 'next/navigation';
import { database } from '../../../database.js';

export default async function Product({ params }) {
  const { rows } = await database.query('SELECT title FROM products WHERE id = $1', [Number((await params).id) || 0]);
  return rows.length === 0 ? notFound() : <h1>{rows[0].title}</h1>;
}
