/** Calls two services in one way at a fixed rate, whatever the answers, and counts the results until it is asked for them. */
import { WAYS } from './libraries.mjs';

const [way, placeAsJson] = process.argv.slice(2);
const GAP_MS = { shop: 100, stock: 250 };

/** The addresses of the running members, as the test knows them. By service. */
let addresses = {};
const running = (service) => (service === undefined ? Object.values(addresses).flat() : (addresses[service] ?? []));
const call = await WAYS[way](JSON.parse(placeAsJson), running);

const newPeriod = () => ({ results: [], open: new Set() });
let period = newPeriod();

function send(service) {
  const { results, open } = period;
  const result = call(service, '/who').then(
    (text) => results.push({ service, answeredBy: text }),
    (error) => results.push({ service, error: error.message }),
  );
  open.add(result);
  void result.then(() => open.delete(result));
}

const ANSWERS = {
  start: () => Object.entries(GAP_MS).forEach(([service, gapMs]) => setInterval(() => send(service), gapMs)),
  running: (question) => void (addresses = question.addresses),
  count: () => period.results.length,
  once: ({ path }) => call('shop', path).catch((error) => error.message),
  async collect() {
    const { results, open } = period;
    period = newPeriod();
    await Promise.all(open);
    return { results, rssBytes: process.memoryUsage.rss() };
  },
};

async function answer(question) {
  process.send({ id: question.id, value: await ANSWERS[question.kind](question) });
}

process.on('message', (question) => void answer(question));
process.send({ kind: 'ready' });
