/** An operator's script: `rewind GROUP TOPIC` makes a stopped group read the topic again. */
import { Kafka, logLevel } from 'kafkajs';

const [groupId, topic] = process.argv.slice(2);
const admin = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? ''], logLevel: logLevel.NOTHING }).admin();
await admin.resetOffsets({ groupId, topic, earliest: true });
await admin.disconnect();
