/** Streamed: the status 200 is sent before the query ends. */
import { Suspense } from 'react';
import { database } from '../../database.js';

async function List() {
  const { rows } = await database.query('SELECT id, stars FROM reviews');
  return rows.map(({ id, stars }) => <p key={id}>{`${stars} stars`}</p>);
}

export default function Reviews() {
  return (
    <Suspense fallback="Loading">
      <List />
    </Suspense>
  );
}
