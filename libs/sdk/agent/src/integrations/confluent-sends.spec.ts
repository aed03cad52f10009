import { failureOfConfluent, learnErrorNames, readFirstBroker } from './confluent-sends.js';

const codes = {
  ERR__MSG_TIMED_OUT: -192,
  ERR__ALL_BROKERS_DOWN: -187,
  ERR__STATE: -172,
  ERR_MSG_SIZE_TOO_LARGE: 10,
  ERR_TOPIC_AUTHORIZATION_FAILED: 29,
};

test.each([
  ['ERR__MSG_TIMED_OUT', 'timeout'],
  ['ERR__ALL_BROKERS_DOWN', 'connect'],
  ['ERR__STATE', 'local'],
  ['ERR_MSG_SIZE_TOO_LARGE', 'remote'],
  ['ERR_TOPIC_AUTHORIZATION_FAILED', 'auth'],
] as const)('%s has the class %s', (name, expected) => {
  learnErrorNames({ codes });
  expect(failureOfConfluent({ code: codes[name] })).toMatchObject({ class: expected, code: name });
});

test.each([
  ['Kafka-1:9093,kafka-2:9093', 'kafka-1:9093'],
  ['SASL_SSL://kafka:9094', 'kafka:9094'],
  [' kafka , other:1', 'kafka:9092'],
  ['[::1]:9095', '[::1]:9095'],
  ['', undefined],
])('the first broker of "%s" is %s', (brokers, address) => {
  expect(readFirstBroker(brokers)).toBe(address);
});
