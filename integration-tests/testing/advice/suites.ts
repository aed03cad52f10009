/** Lists the suites of advice by how long they take. */
import { CERTIFICATES } from './certificates.js';
import { DNS_PODS, LOOKUP } from './dns.js';
import { KAFKA_ACLS, KAFKA_REPLICAS } from './kafka.js';
import { MONGODB } from './mongodb.js';
import { MUSTER } from './muster.js';
import { createMysqlSuite } from './mysql.js';
import { POSTGRES } from './postgres.js';
import { REDIS } from './redis.js';

export const QUICK_SUITES = [POSTGRES, REDIS, CERTIFICATES, LOOKUP];

export const LONG_SUITES = [
  createMysqlSuite('mariadb'),
  createMysqlSuite('mysql'),
  MONGODB,
  KAFKA_REPLICAS,
  KAFKA_ACLS,
  DNS_PODS,
  MUSTER,
];
