// Changes the data as an operator would, without an agent. The argument names the change.
const { MongoClient } = require('mongodb');

const client = new MongoClient(process.env.DATABASE_URL);
const database = client.db('app');
const collection = (name) => database.collection(name);
const id = { $concat: ['imported-', { $toString: '$at' }] };
const ROLE_DEPTH = 60;

const generate = (name, count, fields) =>
  database
    .aggregate([
      { $documents: [{}] },
      { $project: { at: { $range: [0, count] } } },
      { $unwind: '$at' },
      { $project: { _id: id, ...fields } },
      { $out: name },
    ])
    .toArray();

const CHANGES = {
  async 'sign-in'() {
    await collection('_SCHEMA').insertOne({ _id: '_Session', user: '*_User', sessionToken: 'string' });
    await collection('_User').insertOne({ _id: 'ann', username: 'ann' });
    await collection('_Session').insertOne({ _id: 'first', _session_token: 'r:corpus', _p_user: '_User$ann' });
  },
  'stage-installations': () => generate('staged', 900_000, { installationId: id, deviceToken: id, deviceType: 'ios' }),
  'import-installations': () => collection('staged').rename('_Installation', { dropTarget: true }),
  'drop-installations': () => collection('_Installation').drop(),
  'import-books': () => generate('Book', 30_000, { text: 'x'.repeat(10_000) }),
  async 'nest-roles'() {
    const names = Array.from({ length: ROLE_DEPTH }, (_, at) => `role${at}`);
    await collection('_Role').insertMany(names.map((name) => ({ _id: name, name })));
    await collection('_Join:roles:_Role').insertMany(
      names.slice(1).map((owningId, at) => ({ owningId, relatedId: names[at] })),
    );
    await collection('_Join:users:_Role').insertOne({ owningId: names[0], relatedId: 'ann' });
  },
  'drop-roles': () => collection('_Join:users:_Role').drop(),
  'add-unique-index': () => collection('_Installation').createIndex({ installationId: 1 }, { unique: true }),
};

void CHANGES[process.argv[2]]().finally(() => client.close());
