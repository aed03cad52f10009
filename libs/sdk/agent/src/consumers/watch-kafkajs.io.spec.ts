/** Tests real consumers of kafkajs, alone and inside NestJS, on the broker named by KAFKA_BROKERS. */
import 'reflect-metadata';
import { randomUUID } from 'node:crypto';
import { setTimeout as pause } from 'node:timers/promises';
import { eventually } from '@muster/testing';
import { formatVerdict } from '@muster/wording';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, Transport } from '@nestjs/microservices';
import kafkajs, { type Consumer, type ConsumerConfig, type ConsumerRunConfig } from 'kafkajs';
import { FakeBus } from '../../testing/fake-bus.js';
import { Agent } from '../agent.js';
import { AgentModule } from '../nest/agent.module.js';

const brokers = (process.env['KAFKA_BROKERS'] ?? '').split(',');
/** The limit is long, because a broker that answers late postpones a verdict by a minute. */
const LIMIT_MS = 240_000;

if (brokers[0] === '') test.todo('consumers of kafkajs are watched (set KAFKA_BROKERS=host:port to run it)');
else
  test(
    'each way in which a consumer of kafkajs gets stuck is told apart in the heartbeats',
    async () => {
      const topic = `watched-${randomUUID().slice(0, 8)}`;
      const client = { brokers, logLevel: kafkajs.logLevel.NOTHING, connectionTimeout: 20_000, retry: { retries: 10 } };
      const kafka = new kafkajs.Kafka(client);
      const [admin, producer] = [kafka.admin(), kafka.producer()];
      await Promise.all([admin.connect(), producer.connect()]);
      await admin.createTopics({ topics: [{ topic, numPartitions: 1 }], waitForLeaders: false });
      await producer.send({ topic, messages: [{ value: 'a' }, { value: 'b' }, { value: 'c' }] });
      await Promise.all([admin.disconnect(), producer.disconnect()]);

      const bus = new FakeBus();
      const gate = Promise.withResolvers<void>();
      const inGroup = (name: string): ConsumerConfig => ({ groupId: `${topic}-${name}`, maxWaitTimeInMs: 300 });
      @Controller()
      class Orders {
        @EventPattern<string>(topic)
        take(): Promise<void> {
          return gate.promise;
        }
      }
      @Module({
        imports: [
          AgentModule.forRoot({
            service: 'billing',
            nodeId: 'billing-2',
            coordinators: [],
            bus,
            logger: false,
            heartbeat: { intervalMs: 200 },
            watchConsumers: true,
          }),
        ],
        controllers: [Orders],
      })
      class Billing {}
      const app = await NestFactory.createMicroservice(Billing, {
        logger: false,
        transport: Transport.KAFKA,
        options: { client, consumer: inGroup('nest'), subscribe: { fromBeginning: true } },
      });
      await app.listen();

      const agent = app.get(Agent);
      const byName = new Map<string, Consumer>();
      const consume = async (name: string, run: ConsumerRunConfig, retry: ConsumerConfig['retry'] = {}) => {
        const consumer = kafka.consumer({ ...inGroup(name), retry });
        byName.set(name, consumer);
        if (name !== 'late') agent.watchConsumer(consumer);
        await consumer.connect();
        await consumer.subscribe({ topic, fromBeginning: true });
        await consumer.run(run);
        if (name === 'late') agent.watchConsumer(consumer);
        return consumer;
      };
      const fails: ConsumerRunConfig = {
        eachMessage: ({ message }) =>
          message.offset === '1' ? Promise.reject(new Error('no such customer')) : Promise.resolve(),
      };
      const consumers = await Promise.all([
        consume('well', { eachMessage: () => Promise.resolve() }),
        consume('paused', { eachMessage: (payload) => Promise.resolve(void payload.pause()) }),
        consume('batch', {
          eachBatch: (payload) => Promise.resolve(payload.resolveOffset('0')).then(() => gate.promise),
        }),
        consume('late', { eachMessage: () => gate.promise }),
        consume('failing', fails, { retries: 10_000, maxRetryTime: 300 }),
        consume('unresolved', {
          eachBatchAutoResolve: false,
          eachBatch: (payload) =>
            pause(100).then(() => void (payload.batch.firstOffset() === '0' && payload.resolveOffset('0'))),
        }),
        consume('backs-off', {
          async eachMessage(payload) {
            if (payload.message.offset !== '1') return;
            setTimeout(payload.pause(), 3000).unref();
            throw new Error('too many requests');
          },
        }),
        consume('seeks', {
          async eachMessage({ partition, message: { offset } }) {
            await pause(100);
            if (offset === '1') byName.get('seeks')?.seek({ topic, partition, offset });
          },
        }),
        consume('crashed', fails, { maxRetryTime: 300, restartOnFailure: () => Promise.resolve(false) }),
      ]);
      const checks = () => bus.beats.at(-1)?.vitals.checks ?? [];
      try {
        for (const [name, ok, detail] of [
          ['nest-server', false, /on partition 0 of "watched-.*3 records waiting; its handler hangs at offset 0$/],
          ['batch', false, /2 records waiting; its handler hangs at offset 1$/],
          ['late', false, /its handler hangs at offset 0$/],
          ['failing', false, /offset 1 has failed \d+ times: no such customer$/],
          ['unresolved', false, /offset 1 has failed \d+ times: its handler returns without resolving it$/],
          ['backs-off', false, /offset 1 has failed \d+ times: too many requests$/],
          ['seeks', false, /it has gone back to offset 1 \d+ times$/],
          ['crashed', false, /has crashed and does not restart: offset 1 of partition 0 .*: no such customer$/],
          ['paused', true, /^paused as kafkajs-/],
          ['well', true, /^idle as kafkajs-/],
        ] as const) {
          const check = () => checks().find((it) => it.name === `consumes:${topic}-${name}`);
          await eventually(
            `${name}: ${detail}`,
            check,
            (it) => it?.ok === ok && detail.test(it.verdict ? formatVerdict(it.verdict) : (it.detail ?? '')),
            LIMIT_MS,
          );
        }
        gate.resolve();
        await Promise.all(consumers.map((consumer) => consumer.disconnect()));
        await eventually(
          'only the consumer of NestJS is left, and well',
          checks,
          (left) => left.length === 1 && left.every(({ ok }) => ok),
        );
      } finally {
        gate.resolve();
        await Promise.all([app.close(), ...consumers.map((consumer) => consumer.disconnect())]);
      }
    },
    2 * LIMIT_MS,
  );
