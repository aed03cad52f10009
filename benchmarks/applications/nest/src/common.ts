/** What the four services share. `TRANSPORT` chooses how they talk to each other. */
import { readFileSync } from 'node:fs';
import { Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type ClientKafkaProxy, type ClientProxy, ClientProxyFactory, Transport } from '@nestjs/microservices';
import { firstValueFrom, timeout } from 'rxjs';

const REPLY_MS_MAX = 5000;

export const env = process.env as Record<string, string>;
/** The corpus switches bugs on while the services run. */
export const hasBug = (name: string): boolean => readFileSync(env.BUG_FILE, 'utf8') === name;
export const forever = (): Promise<never> => new Promise(() => {});

/** Takes the same time on any machine. */
export function repeatFor(ms: number, step: () => unknown): void {
  for (const endMs = performance.now() + ms; performance.now() < endMs;) step();
}

function transportOf(service: string, groupId: string): object {
  const url = env.BROKER_URL ?? env[`${service.toUpperCase()}_URLS`];
  const { host, hostname, port } = new URL(url);
  const address = { host: hostname, port: Number(port) };
  const transports: Record<string, object> = {
    kafka: { transport: Transport.KAFKA, options: { client: { brokers: [host] }, consumer: { groupId } } },
    rabbitmq: { transport: Transport.RMQ, options: { urls: [url], queue: service } },
    redis: { transport: Transport.REDIS, options: { ...address, retryAttempts: 1000, retryDelay: 1000 } },
    nats: { transport: Transport.NATS, options: { servers: [url], queue: service, maxReconnectAttempts: -1 } },
    tcp: { transport: Transport.TCP, options: address },
  };
  return transports[env.TRANSPORT];
}

/** `patterns` are those whose replies it awaits. */
export async function clientOf(service: string, ...patterns: string[]): Promise<ClientProxy> {
  const client = ClientProxyFactory.create(transportOf(service, `callers-of-${service}`)) as ClientKafkaProxy &
    ClientProxy;
  if (env.TRANSPORT === 'kafka') for (const pattern of patterns) client.subscribeToResponseOf(pattern);
  await client.connect();
  return client;
}

export const ask = <Reply>(client: ClientProxy, pattern: string, data: object): Promise<Reply> =>
  firstValueFrom(client.send<Reply>(pattern, data).pipe(timeout(REPLY_MS_MAX)));

export function moduleOf(controller: Type): Type {
  @Module({ controllers: [controller] })
  class AppModule {}
  return AppModule;
}

export async function serve(service: string, controller: Type): Promise<void> {
  const app = await NestFactory.createMicroservice(moduleOf(controller), transportOf(service, service));
  await app.enableShutdownHooks().listen();
  console.log('is ready');
}
