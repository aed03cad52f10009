import { counted } from './counted.js';
import { plainGraphql } from './graphql-servers.js';
import { type Row, UNREADABLE } from './row.js';

const ERRORS = {
  plain: "new Error('not allowed')",
  forbidden: "new GraphQLError('no', { extensions: { code: 'FORBIDDEN' } })",
  duplicate: "Object.assign(new Error('duplicate key'), { code: '23505' })",
  internal: "new GraphQLError('sold out', { extensions: { code: 'INTERNAL_SERVER_ERROR' } })",
  gateway: "Object.assign(new Error('sold out'), { statusCode: 502 })",
  unreadable: "withGetters('code', 'cause')",
};

export const graphql: Row[] = [
  plainGraphql('cjs'),
  {
    title: 'a field whose caller gives up is named, and one that a page runs as a step is not',
    nodeMajorMin: 24,
    source: `const { buildSchema, graphql } = require('graphql'), schema = buildSchema('type Query { slow: Int odd: Int }');
      const rootValue = { slow: () => new Promise(() => {}), odd: () => undefined.odd };
      act(async () => {
        await fetch(ORIGIN + '/page').then((answer) => answer.text());
        await fetch(ORIGIN, { method: 'POST', signal: AbortSignal.timeout(3000) }).catch(sayError);
        await done();
      }, async ({ method }, response) => {
        await graphql({ schema, rootValue, source: method === 'POST' ? '{ slow }' : '{ odd }' });
        response.end();
      });`,
    steps: [
      {
        beat: ({ results }) =>
          results?.count === 2 &&
          String(results.routes?.map(({ route, failures }) => [route, failures.code])) === 'Query.slow,abandoned',
      },
    ],
    bare: { stdout: 'TimeoutError' },
  },
  {
    title:
      "a client's mistake is a refusal and a fault is a failure, while skipped fields and introspection are not named",
    main: 'main.mjs',
    source: `import { buildSchema, graphql, GraphQLError } from 'graphql'; import { text } from 'node:stream/consumers';
      ${UNREADABLE}
      const errors = { ${Object.entries(ERRORS)
        .map(([name, error]) => `${name}: ${error}`)
        .join()} };
      const schema = buildSchema('type Query { missing: Int! odd(n: Int): Int ' + Object.keys(errors).join(': Int ') + ': Int }');
      const rootValue = Object.fromEntries(Object.entries(errors).map(([name, error]) => [name, () => { throw error; }]));
      serve(async (request, response) => {
        const source = await text(request);
        response.end(JSON.stringify(await graphql({ schema, rootValue, source, variableValues: { n: 'one' } })));
      });`,
    steps: [
      ...[
        `{ ${Object.keys(ERRORS).join(' ')} }`,
        '{ odd missing }',
        'query ($n: Int) { odd(n: $n) }',
        '{ odd internal @skip(if: true) }',
        '{ __typename }',
        '{ unknown }',
      ].map((body) => ({ request: 'POST /graphql', body })),
      ...counted({
        totals: { count: 11, failed: 4, refused: 5 },
        failing: {
          'Query.internal': 'GraphQLError: sold out',
          'Query.gateway': 'Error: sold out',
          'Query.unreadable': '',
          'Query.missing': 'Error: Cannot return null',
        },
      }),
    ],
    bare: { statuses: [200, 200, 200, 200, 200, 200] },
  },
  {
    title: 'responses with errors are sent unchanged, whether as text, as bytes, in pieces or malformed',
    source: `const text = JSON.stringify({ data: null, errors: [{ message: 'no café', extensions: { code: 'INTERNAL_SERVER_ERROR' } }] });
      const forms = {
        text: (response) => say(response.end(text, 'latin1', () => say('sent')) === response),
        bytes: (response) => response.end(new TextEncoder().encode(text)),
        pieces: (response) => { say(response.write(text.slice(0, 30))); response.end(text.slice(30)); },
        malformed: (response) => response.end('{"errors":[null'),
        number: (response) => { try { response.write(7); } catch (error) { sayError(error); response.end(); } },
      };
      serve((request, response) => forms[request.url.split('?')[1]](response));`,
    steps: ['text', 'bytes', 'pieces', 'malformed', 'number'].map((form) => ({
      request: `POST /graphql?${form}`,
      body: '{"query":"{ me }"}',
    })),
    bare: { statuses: [200, 200, 200, 200, 200], stdout: /sent.*ERR_INVALID_ARG_TYPE/s },
  },
  {
    title: 'an Express application can still override end for all its responses',
    source: `const app = require('express')(), { end } = app.response;
      app.response.end = function (...args) { this.statusCode = 202; return end.apply(this, args); };
      serve(app.use((_, response) => response.json({ data: {} })));`,
    steps: [{ request: 'POST /graphql' }, { request: 'POST /' }],
    bare: { statuses: [202, 202] },
  },
];
