/** Creates the topics of the transport Kafka. */
import { Kafka, logLevel } from 'kafkajs';

const requests = ['orders.create', 'orders.list', 'stock.reserve'];
const topics = ['order.placed', ...requests, ...requests.map((name) => `${name}.reply`)].map((topic) => ({ topic }));
const admin = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? ''], logLevel: logLevel.NOTHING }).admin();
await admin.createTopics({ topics, waitForLeaders: false });
await admin.disconnect();
