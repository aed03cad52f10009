export { findServer } from './find-server.js';
export { findServers, FoundServers } from './find-servers.js';
export {
  type FoundBy,
  type FoundServer,
  type MissingServer,
  type SearchOptions,
  type SearchResult,
  SERVER_ENV,
  SERVER_KINDS,
  type ServerKind,
} from './found-server.js';
export { type OwnKafka, startOwnKafka } from './local-kafka.js';
export { type BrokerHost, type ClusterBroker, KafkaCluster } from './kafka-cluster.js';
export { versionOf } from './serving.js';
export { IMAGES } from './docker.js';
export { type Certificate, TestAuthority } from '@muster/testing';
export { SECURED_USERS, type SecuredKafka, startSecuredKafka } from './secured-kafka.js';
export { PgBouncer, whyNoPgBouncer } from './pgbouncer.js';
export { PostgresPair } from './postgres-pair.js';
export { RedisGroup, whyNoRedisGroup } from './redis-group.js';
export { type OwnDatabase, ownDatabase } from './own-database.js';
export { OwnPostgres } from './own-postgres.js';
export { RedisCluster, type RedisClusterTls } from './redis-cluster.js';
export { kafkaJars } from './kafka-jars.js';
export { kafkaProgram, launchJavaClient } from './kafka-program.js';
export { OwnServer, whyNoOwnServer } from './own-server.js';
export type { OwnServerKind } from './server-programs.js';
