/** An operator's script: `cleanup-policy TOPIC POLICY` sets how a topic drops old records. */
import kafkajs from 'kafkajs';

const { ConfigResourceTypes, Kafka, logLevel } = kafkajs;
const [name, value] = process.argv.slice(2);
const admin = new Kafka({ brokers: [process.env.KAFKA_BROKERS ?? ''], logLevel: logLevel.NOTHING }).admin();
const configEntries = [{ name: 'cleanup.policy', value }];
await admin.alterConfigs({
  validateOnly: false,
  resources: [{ type: ConfigResourceTypes.TOPIC, name, configEntries }],
});
await admin.disconnect();
