import { counted } from './counted.js';
import { type Format, importing } from './graphql-servers.js';
import { gets, type Row } from './row.js';

const routerIn = (format: Format): string => `${importing(format, {
  '@trpc/server': '{ initTRPC, TRPCError }',
  '@trpc/server/adapters/standalone': '{ createHTTPHandler }',
})}
  const makeHandler = (transformer) => {
    const t = initTRPC.create({ transformer, isDev: false });
    return createHTTPHandler({ basePath: '/trpc/', router: t.router({
      user: t.router({ me: t.procedure.query(() => { throw new TRPCError({ code: 'UNAUTHORIZED' }); }) }),
      cart: t.router({ get: t.procedure.query(() => { throw new RangeError('sold out'); }) }),
      list: t.procedure.query(() => ['tea']),
    }) });
  };`;
const failing = { 'procedure cart.get': 'TRPCError: sold out' };

/** tRPC 10 has no `basePath`, so the program removes the prefix itself. */
export const trpcCalls = (format: Format, major: number): Row => ({
  title: `procedures in ${format} are counted alone and in batches, and a name that only the client knows is not`,
  main: `main.${format}`,
  source: `${routerIn(format)}
    const handler = makeHandler();
    serve((request, response) => { if (${major < 11}) request.url = request.url.slice(5); handler(request, response); });`,
  steps: [
    ...gets(
      '/trpc/cart.get',
      '/trpc/list,cart.get,user.me,jane.doe?batch=1&input=%7B%7D',
      '/trpc/list,list?batch=1&input=%7B%7D',
      '/trpc/list',
    ),
    ...counted({
      totals: { count: 7, failed: 2, refused: 1 },
      failing,
      named: ['procedure list', 'procedure user.me'],
    }),
  ],
  bare: { statuses: [500, 207, 200, 200] },
});

export const trpc: Row[] = [
  trpcCalls('mjs', 11),
  {
    title: 'a streamed batch is counted by its lines, also in the wrapping of superjson, and when it is compressed',
    source: `${routerIn('cjs')}
      const handlers = [makeHandler(), makeHandler({ serialize: (json) => ({ json }), deserialize: ({ json }) => json })];
      serve((request, response) => {
        request.headers['trpc-accept'] = 'application/jsonl';
        if (request.url.endsWith('gzip')) {
          response.setHeader('content-encoding', 'gzip');
          const pieces = [], { end } = response;
          response.write = (piece) => pieces.push(Buffer.from(piece)) > 0;
          response.end = () => end.call(response, require('node:zlib').gzipSync(Buffer.concat(pieces)));
        }
        handlers[Number(request.url.includes('wrapped'))](request, response);
      });`,
    steps: [
      ...gets(...['', '&wrapped', '&gzip'].map((form) => `/trpc/list,cart.get,user.me?batch=1${form}`)),
      ...counted({ totals: { count: 9, failed: 3, refused: 3 }, failing }),
    ],
    bare: { statuses: [200, 200, 200] },
  },
  {
    title: 'an answer of another server below a path of that name is counted under its route',
    source: `serve((request, response) => response.writeHead(request.url.endsWith('fail') ? 500 : 200).end('[{"error":"no"}]'));`,
    steps: [
      ...gets('/trpc/jane?batch=1', '/trpc/fail'),
      { beat: ({ results }) => results?.count === 2 && results.routes?.[0]?.route === 'GET /*' },
    ],
    bare: { statuses: [200, 500] },
  },
];
