/** A service that answers who it is, over HTTP, gRPC and NestJS's TCP transport. It listens on three ports from PORT on. */
import 'reflect-metadata';
import { execFileSync } from 'node:child_process';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { promisify } from 'node:util';
import * as grpc from '@grpc/grpc-js';
import { ServerTCP } from '@nestjs/microservices';
import { whoOf } from './who.mjs';

const { HOST, PORT, MUSTER_SERVICE, MUSTER_NODE_ID, IS_COPY } = process.env;
const port = Number(PORT);
const name = `${IS_COPY === undefined ? MUSTER_SERVICE : 'copy'} ${MUSTER_NODE_ID}`;
/** A request that blocks the event loop takes longer than the cluster needs to suspect the member. */
const BLOCK_SECONDS = '6';
let isRefusing = false;

const rpc = new grpc.Server();
for (const service of ['shop', 'stock'])
  rpc.addService(
    { who: whoOf(service) },
    { who: (_, reply) => (isRefusing ? reply({ code: grpc.status.UNAUTHENTICATED }) : reply(null, name)) },
  );
await promisify(rpc.bindAsync.bind(rpc))(`${HOST}:${port + 1}`, grpc.ServerCredentials.createInsecure());

const tcp = new ServerTCP({ host: HOST, port: port + 2 });
tcp.addHandler('who', async () => (isRefusing ? 'refused' : name));
await promisify(tcp.listen.bind(tcp))();

const http = createServer(({ url }, response) => {
  if (url === '/refuse' || url === '/accept') isRefusing = url === '/refuse';
  if (url === '/block' || url === '/crash') console.log(`met ${url}`);
  if (url === '/block') execFileSync('sleep', [BLOCK_SECONDS]);
  if (url === '/crash') process.kill(process.pid, 'SIGKILL');
  response.writeHead(isRefusing && url === '/who' ? 401 : 200).end(name);
});
await once(http.listen(port, HOST), 'listening');

// As behind a `preStop` hook, it goes on answering for a moment after it was asked to stop.
process.once('SIGTERM', () => setTimeout(() => process.exit(0), 2000));
