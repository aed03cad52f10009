import type { Row } from './row.js';

const REDIS = "const Redis = require('ioredis'), { REDIS_URL, UNIQUE } = process.env;";

export const ioredis: Row[] = [
  {
    title: 'the order of callbacks, pipelines, transactions, and commands that lose their connection',
    server: 'REDIS_URL',
    source: `${REDIS} act(async () => {
      const redis = new Redis(REDIS_URL);
      redis.echo('queued', say);
      redis.call('nonsense', (error) => sayError(error));
      await redis.echo('promised').then(say);
      say(String(await redis.pipeline().echo('piped').call('nonsense').exec()));
      await redis.multi().echo('a').call('nonsense').exec().catch(sayError);
      const waiting = redis.blpop(UNIQUE, 0).catch(sayError);
      redis.disconnect();
      await waiting;
      await new Redis(SPARE_PORT, HOST, { retryStrategy: null }).get('a').catch(sayError);
    });`,
    bare: {
      stdout: /queued.*unknown command.*promised.*piped.*EXECABORT.*closed.*closed/s,
      stderr: 'Unhandled error event',
    },
  },
  {
    title: 'a rejected command that nobody handles',
    server: 'REDIS_URL',
    source: `${REDIS} listen().then(() => { new Redis(REDIS_URL).call('nonsense'); });`,
    bare: { end: 1, stderr: 'unknown command' },
  },
];
