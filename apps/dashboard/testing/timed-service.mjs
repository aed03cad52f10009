// A service that sends itself requests. In version 2 one route calls its API ten times, and another fails.
import express from 'express';

const { API_URL, MUSTER_NODE_TAGS } = process.env;
const isWorse = MUSTER_NODE_TAGS === 'version=2';
const get = async (url) => (await fetch(url)).text();

const server = express()
  .set('env', 'test')
  .get('/orders/:id', async (_, response) => {
    for (let count = isWorse ? 10 : 1; count > 0; count--) await get(API_URL);
    response.end();
  })
  .get('/tax', (_, response) => response.json((isWorse ? undefined : {}).rate))
  .listen(0, '127.0.0.1');

setInterval(() => {
  for (const path of ['/orders/1', '/tax'])
    void get(`http://127.0.0.1:${server.address().port}${path}`).catch(() => '');
}, 120);
