import { database } from './database.js';

await database.query(`
  CREATE TABLE products AS SELECT id, 'Product ' || id AS title FROM generate_series(1, 20) id;
  CREATE TABLE reviews AS SELECT id, id AS stars FROM generate_series(1, 5) id;
  CREATE TABLE cart (product int)`);
await database.end();
