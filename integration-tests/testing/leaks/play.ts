/** Sends customers through the carriers, until the agents have reported each of them. */
import { SERVER_WAIT_MS } from '@muster/test-cluster';
import { freePort, until } from '@muster/testing';
import type { Carrier, Ending } from './carriers.js';
import { type Customer, drawCustomers } from './customers.js';
import { endingProgram, FRAMEWORKS, serviceProgram } from './programs.js';
import type { Stage } from './stage.js';
import { visit } from './visit.js';

/** A carrier counts as reported only after so many requests, because an agent may trust a text that repeats. */
const ROUNDS_MIN = 8;
const ROUNDS_MAX = 40;

export interface Cast {
  readonly name: string;
  readonly hasMessages: boolean;
  /** One customer sends every request of a carrier. Otherwise each request is that of another. */
  readonly isRetrying: boolean;
}

/** Resolves with the carriers that were not reported, or did not get their status. */
export async function playService(stage: Stage, cast: Cast, carriers: readonly Carrier[]): Promise<string[]> {
  const { name, hasMessages, isRetrying } = cast;
  const ports: Record<string, number> = {};
  for (const framework of FRAMEWORKS) ports[framework] = await freePort();
  const env = { PORTS: JSON.stringify(ports), TOPIC_PREFIX: `${stage.id}.${name}.` };
  await stage.createTopics(carriers.flatMap(({ topic }) => (topic === undefined ? [] : env.TOPIC_PREFIX + topic)));
  await stage.launch({ name, source: serviceProgram(carriers.map(({ source }) => source)), env, hasMessages });

  const customers = drawCustomers(carriers.length + ROUNDS_MAX);
  const faults = new Set<string>();
  const send = async (carrier: Carrier, round: number): Promise<void> => {
    const customer = customers[carriers.indexOf(carrier) + (isRetrying ? 0 : round)] as Customer;
    const status = await visit(ports[carrier.framework] ?? 0, carrier.path(customer), customer);
    if (status !== carrier.status) faults.add(`${carrier.title}: the status was ${status}`);
  };
  // A heartbeat has room only for the worst routes. Those that were reported get no more requests, so the rest move up.
  let pending = carriers;
  for (let round = 1; round <= ROUNDS_MAX && pending.length > 0; round++) {
    const beatCount = stage.tap.beatsOf(name).length;
    await Promise.all(pending.map((carrier) => send(carrier, round)));
    await until(`a heartbeat of ${name}`, () => stage.tap.beatsOf(name).length > beatCount);
    const beats = stage.tap.beatsOf(name).slice(beatCount);
    if (round >= ROUNDS_MIN) pending = pending.filter(({ isIn }) => !beats.some(isIn));
  }
  return [...faults, ...pending.map(({ title }) => `${title}: no heartbeat has reported it`)];
}

/** Resolves once the program has ended, and its exit report has left. */
export async function playEnding(
  stage: Stage,
  { name, hasMessages }: Omit<Cast, 'isRetrying'>,
  { title, source, isWrapped }: Ending,
  customer: Customer,
): Promise<void> {
  const port = await freePort();
  await stage.launch({ name, source: endingProgram(source), env: { PORT: String(port) }, hasMessages, isWrapped });
  await visit(port, '/', customer);
  const isReported = (): boolean => stage.tap.exits.some(({ nodeId }) => nodeId === name);
  await until(`the exit report of ${title}`, isReported, SERVER_WAIT_MS);
}
