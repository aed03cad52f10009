import { APPLICATIONS, pairsNamed, QUICK } from './pairs.js';

const namesOf = (...names: string[]) => pairsNamed(names).map(({ name }) => name);

test('a name chooses a pair, an application, or a fault on every application that has its part', () => {
  expect(namesOf(...QUICK).toSorted()).toEqual(QUICK.toSorted());
  expect(namesOf('nest-nats')).toEqual([
    'nest-nats/broker-stopped',
    'nest-nats/handler-throws',
    'nest-nats/handler-hangs',
  ]);
  expect(namesOf('burst-in-batch')).toEqual(['archive/burst-in-batch']);
  expect(namesOf('api-401')).toEqual([
    'unleash/api-401',
    'directus/api-401',
    'next/api-401',
    'nest-rabbitmq/api-401',
    'manifest/api-401',
  ]);
  expect(() => namesOf('unleash/broker-stopped')).toThrow('--list');
});

test.each(APPLICATIONS)('every fault that $name names exists', ({ name, bugs = {}, only = Object.keys(bugs) }) => {
  expect(namesOf(name)).toEqual(expect.arrayContaining(only.map((fault) => `${name}/${fault}`)));
});
