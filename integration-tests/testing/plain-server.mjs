/** An HTTP server that knows nothing of Muster. It ends only when told to, so that a test sees what comes before. */
import { createServer } from 'node:http';

const { PORT, HOST = '127.0.0.1', HEALTH = '200' } = process.env;
let health = Number(HEALTH);
let checks = 0;

const spin = () => {
  for (const endMs = performance.now() + 50; performance.now() < endMs;);
  setImmediate(spin);
};

createServer((request, response) => {
  const [, verb, value] = request.url.split('/');
  if (verb === 'health') checks += 1;
  if (verb === 'set-health') health = Number(value);
  if (verb === 'spin') spin();
  if (verb === 'exit') response.once('finish', () => process.exit(Number(value)));
  response.writeHead(verb === 'health' ? health : 200).end(JSON.stringify({ pid: process.pid, host: HOST, checks }));
}).listen(Number(PORT), HOST);

for (const signal of ['SIGTERM', 'SIGHUP']) process.on(signal, () => console.log(`got ${signal}`));
