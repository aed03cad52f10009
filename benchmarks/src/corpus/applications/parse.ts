/**
 * Parse Server: Express on MongoDB, with a cache in Redis. Its customers are the mobile apps of a signed-in user.
 * `router` is pinned, because Parse Server reads a private field that 2.3 no longer sets.
 */
import { type Application, inTurn, type Request } from '../deploy/application.js';

const HERE = { __type: 'GeoPoint', latitude: 48, longitude: 2 };

export const post = (more: object = {}): Request => ({
  path: '/parse/classes/Post',
  body: { author: 'Ann', stars: 5, ...more },
});
export const installation = (at: number, installationId = `phone-${at}`): Request => ({
  path: '/parse/installations',
  body: { deviceType: 'ios', deviceToken: `token-${at}`, installationId },
});
export const nearShops = (more: object = {}): Request => ({
  path: `/parse/classes/Shop?where=${JSON.stringify({ location: { ...more, $nearSphere: HERE, $maxDistance: 0.1 } })}`,
});
export const FEED: Request = { path: '/parse/functions/feed', body: {}, answer: 'Ann' };
const POSTS: Request = { path: '/parse/classes/Post?limit=10', answer: 'Ann' };

export const PARSE: Application = {
  name: 'parse',
  source: 'benchmarks/applications/parse',
  programs: [{ name: 'parse', args: ['--max-old-space-size=256', 'main.cjs'] }],
  instances: 1,
  env: { NODE_ENV: 'production' },
  database: 'mongodb',
  broker: 'redis',
  // Only its address is used, for a load balancer.
  provider: 'api',
  web: 'parse',
  hasNoJobs: true,
  // The failure of issue 9529. The others are in `faults/of-parse.ts`.
  only: ['broker-stopped'],
  async seed(send) {
    const headers = { 'x-parse-application-id': 'corpus' };
    await send({ path: '/parse/classes/Shop', body: { location: HERE } }, headers);
    await send({ path: '/parse/classes/Book', body: { text: 'Lamp' } }, headers);
    await send(post(), headers);
    await send(nearShops(), headers);
    // `operator.cjs` has signed this user in.
    return { ...headers, 'x-parse-session-token': 'r:corpus' };
  },
  setup: ['operator.cjs', 'sign-in'],
  requestsPerSecond: 4,
  request: (at) => inTurn(at, [POSTS, post(), FEED, installation(at), POSTS, nearShops()]),
  badRequests: [],
};
