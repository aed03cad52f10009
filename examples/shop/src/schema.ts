/** The tables, with twenty products and one order. */
export const SCHEMA = `
  CREATE SCHEMA IF NOT EXISTS shop;
  CREATE TABLE IF NOT EXISTS shop.products AS SELECT id, id * 100 AS cents FROM generate_series(1, 20) id;
  CREATE TABLE IF NOT EXISTS shop.orders (id serial PRIMARY KEY, product int, cents int);
  CREATE TABLE IF NOT EXISTS shop.mails (id int, email text);
  INSERT INTO shop.orders (product, cents) VALUES (1, 119)`;
