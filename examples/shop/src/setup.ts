/** Creates the tables and the topic. */
import { Kafka, logLevel } from 'kafkajs';
import { brokers, database } from './common.js';
import { SCHEMA } from './schema.js';

await database.query(SCHEMA);
await database.end();

const admin = new Kafka({ brokers, logLevel: logLevel.NOTHING }).admin();
await admin.createTopics({ topics: [{ topic: 'purchases', numPartitions: 2 }], waitForLeaders: false });
await admin.disconnect();
