/**
 * Ghost: Express and Knex on MariaDB, with a cache in Redis, images on disk and attachments in a bucket. Readers get
 * pages and sign up by mail, and a signed-in editor writes drafts and uploads files.
 */
import { type Application, inTurn, type Program, type Request } from '../deploy/application.js';

export const ADMIN = '/ghost/api/admin';
const OWNER = { name: 'Ann', email: 'ann@example.com', password: 'lamp-harbour-47-violet' };
/** `operator.cjs` has stored this key and this image. */
const CONTENT_KEY = '0123456789abcdef0123456789';
const COVER = '/content/images/cover.jpg';
const POPULAR = 'how-we-brew-coffee-on-long-journeys-abroad';
const PIXEL = Buffer.from(
  'iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg==',
  'base64',
);

export function upload(path: string, field: string, file: File): Request {
  const body = new FormData();
  body.set(field, file);
  return { path, body };
}

export const draft = (title: string, more: object = {}): Request => ({
  path: `${ADMIN}/posts/`,
  body: { posts: [{ title, ...more }] },
});

/** Ghost knows this domain, and would look up the mail servers of an unknown one. Only our mail server gets the mail. */
const signUp = (at: number): Request => ({
  path: '/members/api/send-magic-link/',
  body: { email: `reader-${at}@gmail.com`, emailType: 'signup' },
  headers: { 'x-forwarded-for': `198.51.100.${at % 251}` },
});

export const GHOST_PROGRAM: Program = {
  name: 'ghost',
  args: ['--max-old-space-size=320', 'main.cjs'],
  ready: 'Ghost booted',
};

export const GHOST: Application = {
  name: 'ghost',
  source: 'benchmarks/applications/ghost',
  programs: [GHOST_PROGRAM],
  instances: 1,
  env: { NODE_ENV: 'production' },
  database: 'mariadb',
  broker: 'redis',
  provider: 'mail',
  hasBucket: true,
  web: 'ghost',
  listensEarly: true,
  hasNoJobs: true,
  // All of its faults are in `faults/of-ghost.ts`.
  only: [],
  setup: ['operator.cjs', 'install'],
  async seed(send) {
    let origin = '';
    const setup = [{ ...OWNER, blogTitle: 'Journeys' }];
    await send({ path: `${ADMIN}/authentication/setup/`, body: { setup } }, {}, (url) => (origin = url));
    const login = { username: OWNER.email, password: OWNER.password };
    const answer = await send({ path: `${ADMIN}/session/`, body: login }, { origin });
    const headers = { origin, cookie: answer.headers.getSetCookie().join().split(';')[0]! };
    for (const slug of ['maps', 'trains', 'tents', 'boots', POPULAR])
      await send(draft(slug, { slug, status: 'published', feature_image: COVER }), headers);
    // The first request of each kind loads code and compiles templates.
    for (let at = 0; at < 8; at++) await send(GHOST.request(200_000 + at), headers);
    return headers;
  },
  requestsPerSecond: 4,
  request: (at) =>
    inTurn<Request>(at, [
      { path: '/', answer: POPULAR },
      signUp(at),
      { path: `/ghost/api/content/posts/?key=${CONTENT_KEY}&limit=5&include=authors`, answer: POPULAR },
      upload(`${ADMIN}/images/upload/`, 'file', new File([PIXEL], `chart-${at}.png`, { type: 'image/png' })),
      { path: `/${POPULAR}/`, answer: POPULAR },
      draft(`Draft ${at}`),
      { path: '/content/images/size/w600/cover.jpg' },
      upload(`${ADMIN}/files/upload/`, 'file', new File(['Boots'], `list-${at}.txt`, { type: 'text/plain' })),
    ]),
  badRequests: [],
};
