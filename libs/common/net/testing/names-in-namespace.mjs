/**
 * Runs in a network of its own, with the name server of `resolv.conf` in this process. Prints, as JSON, what the
 * resolver and `getaddrinfo` find for the names in its arguments, while the names of twenty dead members go unanswered.
 */
import { createSocket } from 'node:dgram';
import { lookup } from 'node:dns/promises';
import { once } from 'node:events';
import { memberResolver } from '../dist/index.js';

const ZONE = {
  'shop.prod.svc.cluster.local': [10, 0, 0, 1],
  'mail.test.svc.cluster.local': [10, 0, 0, 2],
  'api.example.com': [10, 0, 0, 3],
  listed: [10, 0, 0, 4],
  'listed.prod.svc.cluster.local': [10, 0, 0, 5],
  'broken.svc.cluster.local': [10, 0, 0, 6],
};
const [A, SERVFAIL, NXDOMAIN] = [1, 2, 3];
const unanswered = new Set();

const server = createSocket('udp4').on('message', (query, from) => {
  const labels = [];
  let at = 12;
  for (; query[at] > 0; at += query[at] + 1) labels.push(query.toString('latin1', at + 1, at + 1 + query[at]));
  const name = labels.join('.').toLowerCase();
  if (name.startsWith('dead')) return void unanswered.add(labels[0].toLowerCase());
  const address = ZONE[name];
  const code = name.startsWith('broken.prod') ? SERVFAIL : address ? 0 : NXDOMAIN;
  const record =
    address && query.readUInt16BE(at + 1) === A ? [0xc0, 12, 0, A, 0, 1, 0, 0, 0, 5, 0, 4, ...address] : [];
  const head = [query[0], query[1], 0x81, 0x80 + code, 0, 1, 0, Math.sign(record.length), 0, 0, 0, 0];
  server.send(Buffer.from([...head, ...query.subarray(12, at + 5), ...record]), from.port, from.address);
});
await once(server.bind(53, '127.0.0.1'), 'listening');

for (let count = 0; count < 20; count++) memberResolver.find(`dead-${count}`).catch(() => undefined);
while (unanswered.size < 20) await once(server, 'message');
const codeOf = (error) => error.code;
const [ours, system] = [{}, {}];
for (const name of process.argv.slice(2)) {
  ours[name] = await memberResolver.find(name).catch(codeOf);
  system[name] = await lookup(name, { all: true }).then((found) => found.map(({ address }) => address), codeOf);
}
// The lookups of the dead names are still under way, so nothing above has waited for them.
const waiting = await isStillAsked();
console.log(JSON.stringify({ ours, system, waiting }));
process.exit(0);

async function isStillAsked() {
  unanswered.clear();
  await once(server, 'message');
  return unanswered.size > 0;
}
