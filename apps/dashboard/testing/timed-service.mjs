// A service that sends itself requests. In version 2 one route calls its API three times, and another fails.
import express from 'express';

const { API_URL, MUSTER_NODE_TAGS } = process.env;
const isWorse = MUSTER_NODE_TAGS === 'version=2';
const get = async (url) => (await fetch(url)).text();

const server = express()
  .set('env', 'test')
  .get('/orders/:id', async (_, response) => {
    for (let count = isWorse ? 3 : 1; count > 0; count--) await get(API_URL);
    response.end();
  })
  .get('/tax', (_, response) => response.json((isWorse ? undefined : {}).rate))
  .listen(0, '127.0.0.1');

// Each client waits for its answers. At a fixed rate, a busy machine would make the event loop the real bottleneck.
async function client() {
  for (;;)
    for (const path of ['/orders/1', '/tax'])
      await get(`http://127.0.0.1:${server.address().port}${path}`).catch(() => '');
}
server.on('listening', () => void Promise.all([client(), client()]));
