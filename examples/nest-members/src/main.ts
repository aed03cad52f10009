/** A NestJS microservice that follows the members of a cluster on Kafka, and prints them at each change. */
import { randomUUID } from 'node:crypto';
import { Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { type MicroserviceOptions, Transport } from '@nestjs/microservices';
import { MembersController } from './members.controller.js';
import { Roster } from './roster.js';

@Module({ controllers: [MembersController], providers: [Roster] })
class RosterModule {}

const app = await NestFactory.createMicroservice<MicroserviceOptions>(RosterModule, {
  transport: Transport.KAFKA,
  options: {
    client: { brokers: (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(',') },
    // The roster is in memory, so each process reads the whole topic at each start, and commits nothing.
    consumer: { groupId: `roster-${randomUUID()}`, allowAutoTopicCreation: false },
    subscribe: { fromBeginning: true },
    run: { autoCommit: false },
  },
});
await app.enableShutdownHooks().listen();
