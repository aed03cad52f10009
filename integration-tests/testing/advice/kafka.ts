import { rmSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { formatDescribeTopicCommand, formatLeaderlessCommand, formatTopicAclsCommand } from '@muster/report-texts';
import { scratchFolder } from '@muster/test-cluster';
import { KafkaCluster, kafkaJars, SECURED_USERS, startSecuredKafka } from '@muster/test-servers';
import { eventually } from '@muster/testing';
import { afterTest, pasteIntoShell, stopAfterTest, type Suite } from './suite.js';

/** Maven has Kafka's tools without their scripts, each of which only starts a class. */
const CLASSES = { 'kafka-topics.sh': 'TopicCommand', 'kafka-acls.sh': 'AclCommand' };

async function installTools(): Promise<{ folder: string; run: (command?: string) => Promise<string> }> {
  const jars = await kafkaJars({ env: process.env }, 'kafka-tools');
  if ('reason' in jars) throw new Error(jars.reason);
  const folder = scratchFolder('kafka-tools');
  afterTest(() => rmSync(folder, { recursive: true }));
  for (const [script, name] of Object.entries(CLASSES)) {
    const java = `java -XX:TieredStopAtLevel=1 -cp '${jars.folder}/*' org.apache.kafka.tools.${name}`;
    writeFileSync(join(folder, script), `#!/bin/sh\nexec ${java} "$@"\n`, { mode: 0o755 });
  }
  const env = { ...process.env, PATH: [folder, process.env['PATH']].join(delimiter) };
  return { folder, run: (command) => pasteIntoShell(command, env) };
}

export const KAFKA_REPLICAS: Suite = {
  title: "Kafka's tools show a partition without a leader, and a replica that is out of sync",
  commands: ['kafka-topic', 'kafka-leaderless'],
  async run(copy) {
    const { run } = await installTools();
    const { brokers } = stopAfterTest(await KafkaCluster.prepare(process.env));
    await Promise.all(brokers.map((broker) => broker.start()));
    const words = { place: brokers[0]?.url ?? '', topic: 'shop.orders' };
    const create = `kafka-topics.sh --bootstrap-server ${words.place} --create`;
    await run(`${create} --topic shop.orders --replica-assignment 1,3`);
    await run(`${create} --topic shop.payments --replica-assignment 1:3`);
    await brokers[2]?.end('SIGTERM');

    const leaderless = await run(copy(formatLeaderlessCommand(words))[0]);
    expect(leaderless).toMatch(/Partition: 1\tLeader: none\tReplicas: 3\t/);
    expect(leaderless).not.toContain('Partition: 0');
    const described = await run(copy(formatDescribeTopicCommand({ ...words, topic: 'shop.payments' }))[0]);
    expect(described).toMatch(/min\.insync\.replicas=1.*Replicas: 1,3\tIsr: 1\t/s);
  },
};

export const KAFKA_ACLS: Suite = {
  title: "Kafka's tools list a topic's ACLs for a login with Describe on the cluster",
  commands: ['kafka-acls'],
  async run(copy) {
    const { folder, run } = await installTools();
    const kafka = await startSecuredKafka({ env: process.env });
    if ('reason' in kafka) throw new Error(kafka.reason);
    stopAfterTest(kafka);
    const settings = join(folder, 'login.properties');
    const lines = [
      'security.protocol=SASL_SSL',
      'sasl.mechanism=PLAIN',
      `sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="nobody" password="${SECURED_USERS['nobody']}";`,
      'ssl.truststore.type=PEM',
      `ssl.truststore.location=${kafka.authority.caFile}`,
    ];
    writeFileSync(settings, lines.join('\n'));
    const allow = (right: string): Promise<string> =>
      run(`kafka-acls.sh --bootstrap-server ${kafka.url} --add --allow-principal ${right}`);
    await allow('User:producer --operation Write --topic shop. --resource-pattern-type prefixed');

    const [command] = copy(formatTopicAclsCommand({ place: kafka.saslUrl, topic: 'shop.orders' }));
    const listAcls = (): Promise<string> => run(`${command} --command-config ${settings}`);
    expect(await listAcls()).toContain('ClusterAuthorizationException');
    await allow('User:nobody --operation Describe --cluster');
    await eventually('the ACL of the prefix is listed', listAcls, (acls) => /User:producer.*WRITE/.test(acls), 60_000);
  },
};
