/** Runs two instances of each service, and restarts each 2 s after any exit, as an orchestrator would. */
import { fork } from 'node:child_process';

const PORTS = { web: [9300, 9301], catalog: [9310, 9311], orders: [9320, 9321], mailer: [9330, 9331] };
const stopping = new AbortController();
const urlsOf = (ports: readonly number[]): string => ports.map((port) => `http://127.0.0.1:${port}`).join();

function run(service: string, port: number): void {
  if (stopping.signal.aborted) return;
  const env = {
    ...process.env,
    PORT: String(port),
    CATALOG_URLS: urlsOf(PORTS.catalog),
    ORDERS_URLS: urlsOf(PORTS.orders),
    // The four services share one package.json, which would give all of them the same name.
    MUSTER_SERVICE: service,
    MUSTER_NODE_ID: `${service}-${port}`,
  };
  const options = { env, signal: stopping.signal, execArgv: ['--max-old-space-size=100'] };
  const child = fork(new URL(`${service}.js`, import.meta.url), options);
  child.on('error', () => undefined).on('exit', () => setTimeout(() => run(service, port), 2000));
  console.log(`${service}-${port} has the pid ${child.pid}`);
}

await import('./setup.js');
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => stopping.abort());
for (const [service, ports] of Object.entries(PORTS)) for (const port of ports) run(service, port);
