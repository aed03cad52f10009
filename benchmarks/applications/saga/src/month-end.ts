/** `month-end SECONDS` asks for three statements a second on one partition, all in one transaction. */
import { setTimeout as sleep } from 'node:timers/promises';
import { Kafka, logLevel } from 'kafkajs';

const kafka = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? ''], logLevel: logLevel.NOTHING });
const producer = kafka.producer({ transactionalId: 'month-end', transactionTimeout: 300_000, maxInFlightRequests: 1 });
await producer.connect();
const transaction = await producer.transaction();
for (let customer = 0; customer < 3 * Number(process.argv[2]); customer++) {
  await transaction.send({ topic: 'statement.due', messages: [{ partition: 0, value: JSON.stringify({ customer }) }] });
  await sleep(333);
}
await transaction.commit();
await producer.disconnect();
