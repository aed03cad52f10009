/** One request of a customer, with her data in each part of it. */
import { once } from 'node:events';
import { type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';
import { addressOf } from './clients.js';
import type { Customer } from './customers.js';

const browserStackOf = ({ name, street, food, illness, pin }: Customer): string =>
  [
    `TypeError: no ${food} for ${name}`,
    `    at ${illness} (https://shop.example/${street}/${name}:${pin}:7)`,
    `    at https://shop.example/reset/${food}.js?pin=${pin}:1:1`,
  ].join('\n');

/** Resolves with the status of the answer. It does not use `fetch`, which cannot set `Host`. */
export async function visit(port: number, path: string, customer: Customer): Promise<number | undefined> {
  const { name, street, food, illness, town, pin } = customer;
  const query = new URLSearchParams({ [food]: town, name, pin }).toString();
  const headers = {
    host: `${name}.shop.example`,
    'content-type': 'application/json',
    'x-customer': `${name} ${street} ${pin}`,
    [`x-${illness}`]: food,
    'user-agent': name,
    'x-forwarded-for': `${addressOf(street)}, ${street}`,
    authorization: `Bearer ${pin}`,
    // Only some customers have a session, so that the others are known by their token.
    cookie: `${food}=${illness}${pin < '05' ? `; sid=${name}` : ''}`,
    referer: `https://shop.example/${street}`,
  };
  const body = JSON.stringify({ ...customer, wishes: { [food]: town }, browserStack: browserStackOf(customer) });
  const sent = request(`http://127.0.0.1:${port}${path}?${query}`, { method: 'POST', headers, agent: false }).end(body);
  const [answer] = (await once(sent, 'response')) as [IncomingMessage];
  await text(answer);
  return answer.statusCode;
}
