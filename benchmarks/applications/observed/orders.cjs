// An Express server with one route that makes a given number of queries in turn, and one that has a bug.
const express = require('express');
const { Pool } = require('pg');

const pool = new Pool({ connectionString: process.env.DATABASE_URL });

express()
  .get('/orders/:count', async (request, response) => {
    const orders = [];
    for (let id = 1; id <= Number(request.params.count); id++)
      orders.push(...(await pool.query('SELECT id, item, cents FROM orders WHERE id = $1', [id])).rows);
    response.json({ orders });
  })
  .get('/invoices/:id', async (request, response) => {
    const { rows } = await pool.query('SELECT id, item, cents FROM orders WHERE id = $1', [request.params.id]);
    response.json({ city: rows[0].address.city });
  })
  .use((_error, _request, response, _next) => response.status(500).json({ error: 'internal' }))
  .listen(process.env.PORT, '127.0.0.1');
