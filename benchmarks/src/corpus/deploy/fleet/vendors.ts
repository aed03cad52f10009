/** Stand-ins for third parties, on HTTPS. They close each connection, so every call begins with a lookup. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import type { TestAuthority } from '@muster/testing';
import type { Env } from '../deployment.js';

export const VENDORS = {
  pay: ['api.pay.example'],
  tax: ['api.tax.example'],
  geo: ['api.geo.example'],
  queue: ['sqs.eu-west-1.cloud.example'],
  store: ['invoices.s3.eu-west-1.cloud.example', 'photos.s3.eu-west-1.cloud.example'],
};

export interface Answer {
  readonly status: number;
  readonly headers?: Env;
  readonly body?: string;
}

/** More than a client buffers for a reader. */
const MAP = 'x'.repeat(400_000);

/** `refusals` is by host name. Resolves with the address of the server. */
export async function startVendors(authority: TestAuthority, refusals: ReadonlyMap<string, Answer>): Promise<string> {
  const names = Object.values(VENDORS)
    .flat()
    .map((name) => `DNS:${name}`);
  const { certFile, keyFile } = await authority.issue('vendors', 'vendors', names.join());
  const server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, (request, response) => {
    const good: Answer = { status: 200, body: request.url === '/map' ? MAP : '{}' };
    const { status, headers, body } = refusals.get(request.headers.host ?? '') ?? good;
    request.resume().once('end', () => response.writeHead(status, { ...headers, connection: 'close' }).end(body));
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}
