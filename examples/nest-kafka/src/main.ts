/** A NestJS microservice on Kafka. Its handler hangs at the record `hang`, and Muster names partition and offset. */
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { EventPattern, type MicroserviceOptions, Payload, Transport } from '@nestjs/microservices';
import { AgentModule } from 'muster-agent';

const brokers = (process.env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(',');
const topic = process.env.TOPIC ?? 'orders';
/** All of them. The default is the cluster of `npm start`. */
const coordinators = (
  process.env.MUSTER_CLUSTER_COORDINATORS ?? 'http://127.0.0.1:8081,http://127.0.0.1:8181,http://127.0.0.1:8281'
).split(',');

@Controller()
class OrdersController {
  @EventPattern(topic)
  async confirm(@Payload() order: unknown): Promise<void> {
    if (order === 'hang') await new Promise(() => {});
    console.log('confirmed', order);
  }
}

@Module({
  imports: [
    AgentModule.forRoot({
      service: 'mailer',
      nodeId: 'mailer-1',
      coordinators,
      probe: { host: '127.0.0.1' }, // where coordinators reach it: without HTTP, this is how they prove a crash
    }),
  ],
  controllers: [OrdersController],
})
class MailerModule {}

const app = await NestFactory.createMicroservice<MicroserviceOptions>(MailerModule, {
  transport: Transport.KAFKA,
  options: { client: { brokers }, consumer: { groupId: `mailer-${topic}` }, subscribe: { fromBeginning: true } },
});
await app.enableShutdownHooks().listen();
