import { counted } from './counted.js';
import type { Row } from './row.js';

export const grpc: Row[] = [
  {
    title: 'calls succeed, fail and are cancelled as before, and an unhandled stream error stays uncaught',
    source: `const grpc = require('@grpc/grpc-js'), same = (bytes) => bytes, address = HOST + ':' + SPARE_PORT;
      const server = new grpc.Server();
      let call;
      server.register('/a/ok', ({ metadata }, answer) => answer(null, Buffer.from(JSON.stringify(metadata))), same, same, 'unary');
      server.register('/a/fail', (_, answer) => answer({ code: 13, details: 'sold out' }), same, same, 'unary');
      server.register('/a/hang', () => call.cancel(), same, same, 'unary');
      listen().then(() => server.bindAsync(address, grpc.ServerCredentials.createInsecure(), async () => {
        const client = new grpc.Client(address, grpc.credentials.createInsecure());
        for (const name of ['ok', 'fail', 'hang', 'missing']) {
          call = client.makeUnaryRequest('/a/' + name, same, String, Buffer.from('x'), (error, text) => error ? sayError(error) : say(text));
          say('status', (await once(call, 'status'))[0].code);
        }
        // The error is printed by the program, because Node would print the date among the error's metadata.
        process.on('uncaughtException', (error) => { sayError(error); process.exit(5); });
        client.makeServerStreamRequest('/a/fail', same, same, Buffer.from('x'));
      }));`,
    bare: { end: 5, stdout: /status 0.*status 13.*CANCELLED.*UNIMPLEMENTED.*sold out/s },
  },
  {
    title: 'the handlers of a plain server are counted, whether they answer, refuse, fail, throw or stream',
    main: 'main.mjs',
    source: `import grpc from '@grpc/grpc-js';
      const same = (bytes) => bytes, address = HOST + ':' + PORT, server = new grpc.Server(), error = new RangeError('sold out');
      const unary = {
        'shop.Till/Pay': ({ request }, answer) => setImmediate(answer, null, request),
        'shop.Till/Find': (_, answer) => answer({ code: 5, details: 'no such order' }),
        'shop.Till/Fail': (_, answer) => answer(error),
        'shop.Till/Throw': () => { throw error; },
        'grpc.health.v1.Health/Check': (_, answer) => answer(error),
      };
      const streams = { 'shop.Till/List': (call) => call.end(), 'shop.Till/Break': (call) => call.emit('error', error) };
      for (const [name, handler] of Object.entries({ ...unary, ...streams }))
        server.register('/' + name, handler, same, same, name in unary ? 'unary' : 'serverStream');
      server.bindAsync(address, grpc.ServerCredentials.createInsecure(), async () => {
        await ready();
        const client = new grpc.Client(address, grpc.credentials.createInsecure());
        for (const name in { ...unary, ...streams }) {
          const call = client.makeServerStreamRequest('/' + name, same, same, Buffer.from('x')).on('error', sayError).resume();
          say('status', await new Promise((resolve) => call.on('status', ({ code }) => resolve(code))));
        }
        await done();
        process.exit();
      });`,
    startLine: 'sees requests',
    steps: counted({
      totals: { count: 6, failed: 3, refused: 1 },
      failing: Object.fromEntries(
        ['Fail', 'Throw', 'Break'].map((name) => [`handler shop.Till/${name}`, 'RangeError: sold out']),
      ),
    }),
    bare: { stdout: /status 0.*status 5.*status 2/s },
  },
];
