/** Creates the tables, the first rows and the topics. */
import { Kafka, logLevel } from 'kafkajs';
import { database, hashPassword, Order, Setting, User } from './database.js';

const EMAIL = 'customer@example.com';
const TOPICS = [
  'order.placed',
  'order.paid',
  'order.paid.v2',
  'order.shipped',
  'order.flagged',
  'statement.due',
  'order.parked',
  ...['quote.request', 'quote.request.v2'].flatMap((topic) => [topic, `${topic}.reply`]),
];

await database.synchronize();
await database.manager.insert(User, { email: EMAIL, passwordHash: await hashPassword('right-password', EMAIL) });
await database.manager.insert(Setting, { name: 'theme', value: 'classic' });
await database.manager.insert(Order, { total: 100, status: 'shipped' });
await database.destroy();

const admin = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? ''], logLevel: logLevel.NOTHING }).admin();
await admin.createTopics({ topics: TOPICS.map((topic) => ({ topic, numPartitions: 3 })), waitForLeaders: false });
await admin.disconnect();
