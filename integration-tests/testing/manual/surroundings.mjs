/**
 * What a team has around Muster.
 *
 *   receivers CERT KEY    answers for Slack, PagerDuty and Healthchecks on port 443, and prints each request
 *   relay SOCKET PORT…    passes connections to these ports on to a Unix socket, which leads out of the network
 */
import { readFileSync } from 'node:fs';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer } from 'node:net';
import { pipeline } from 'node:stream';
import { text } from 'node:stream/consumers';

const [part, ...args] = process.argv.slice(2);

if (part === 'receivers') {
  const [cert, key] = args.map((file) => readFileSync(file));
  const print = async (request, response) => {
    console.log(request.headers.host, await text(request));
    response.writeHead(request.headers.host.includes('pagerduty') ? 202 : 200).end('ok');
  };
  createHttpsServer({ cert, key }, (request, response) => void print(request, response)).listen(443);
}

if (part === 'relay') {
  const [socket, ...ports] = args;
  for (const port of ports)
    createServer((from) => pipeline(from, connect(socket), from, () => undefined)).listen(Number(port));
}

console.log('listening');
