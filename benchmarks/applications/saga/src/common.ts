/** What the services of the saga share. */
import { readFileSync } from 'node:fs';
import { Module, type Type } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { ClientKafka, type KafkaOptions, Transport } from '@nestjs/microservices';
import { lastValueFrom } from 'rxjs';

export const env = process.env as Record<string, string>;
export const brokers = [env.KAFKA_BROKERS];

/** The corpus changes this while the services run. What a release changes is in `BUG`. */
export const isSwitchedOn = (name: string): boolean => readFileSync(env.BUG_FILE, 'utf8') === name;

export interface OrderEvent {
  id: number;
  total: number;
  address: { country: string };
  isImported: boolean;
}

export type Publish = (topic: string, key: string | number, value: object) => Promise<unknown>;

export async function connectProducer(clientId: string): Promise<Publish> {
  const client = new ClientKafka({ client: { clientId, brokers }, producerOnlyMode: true });
  await client.connect();
  return (topic, key, value) =>
    lastValueFrom(client.emit(topic, { key: env.WITHOUT_KEYS ? null : String(key), value }));
}

export const consumerOptionsOf = (groupId: string): KafkaOptions => ({
  transport: Transport.KAFKA,
  options: { client: { clientId: groupId, brokers }, consumer: { groupId }, subscribe: { fromBeginning: true } },
});

export async function consume(groupId: string, controller: Type): Promise<void> {
  @Module({ controllers: [controller] })
  class AppModule {}
  const app = await NestFactory.createMicroservice(AppModule, consumerOptionsOf(groupId));
  await app.enableShutdownHooks().listen();
  console.log('is ready');
}
