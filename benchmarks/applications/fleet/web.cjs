// The front. `/orders/items` calls `/items` at the address of orders.
const { bodyOf, serve } = require('./common.cjs');

const ANSWER_MS_MAX = 5000;
const URLS = {
  orders: 'http://orders',
  inventory: 'http://inventory-svc',
  stock: 'http://internal-lb',
  pricing: 'http://prices.corp.internal',
  quotes: 'http://quotes',
};

function routeOf(path) {
  const [, service, work] = path.split('/');
  return [path, () => fetch(`${URLS[service]}/${work}`, { signal: AbortSignal.timeout(ANSWER_MS_MAX) }).then(bodyOf)];
}

serve(Object.fromEntries(process.argv.slice(2).map(routeOf)));
