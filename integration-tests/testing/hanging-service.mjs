/**
 * A member that writes and reads a topic of its name with kafkajs. Its handler hangs from SIGUSR2 on.
 *
 *   hanging-service.mjs NAME unwatched|exit COORDINATOR…
 */
import { Agent } from '@muster/agent';
import kafkajs from 'kafkajs';

const [name, how, ...coordinators] = process.argv.slice(2);
let hangs = false;
process.on('SIGUSR2', () => (hangs = true));
const agent = new Agent({ service: 'billing', nodeId: name, coordinators, watchConsumers: false });
const brokers = process.env.KAFKA_BROKERS.split(',');
const kafka = new kafkajs.Kafka({ brokers, clientId: name, connectionTimeout: 20_000, retry: { retries: 10 } });
const [admin, producer] = [kafka.admin(), kafka.producer()];
const consumer = kafka.consumer({ groupId: name, sessionTimeout: 300_000 });
if (how === 'exit') agent.watchConsumer(consumer, { remedy: 'exit' });
await Promise.all([agent.start(), admin.connect(), producer.connect(), consumer.connect()]);
await admin.createTopics({ topics: [{ topic: name, numPartitions: 1 }], waitForLeaders: false });
const write = () => producer.send({ topic: name, messages: [{ value: 'order' }] });
await write();
setInterval(() => void write(), 300);
await consumer.subscribe({ topic: name });
await consumer.run({ eachMessage: () => new Promise((done) => hangs || done()) });
