import { counted, uncounted } from './counted.js';
import { type Format, importing } from './graphql-servers.js';
import type { Row } from './row.js';

export const nestGateway = (format: Format): Row => ({
  title: `the messages of a NestJS gateway in ${format} are counted with their errors, and its clients get the same events`,
  main: `main.${format}`,
  source: `${importing(format, {
    '@nestjs/common': '{ Module, UseGuards }',
    '@nestjs/core': '{ NestFactory }',
    '@nestjs/websockets': '{ SubscribeMessage, WebSocketGateway, WsException }',
    rxjs: '{ of }',
    'socket.io-client': '{ io }',
  })}
    class Chat {
      say() { return { event: 'said', data: 'hello' }; }
      list() { return of({ event: 'said', data: 'listed' }); }
      async fail() { throw new RangeError('sold out'); }
      refuse() { throw new WsException('not in this room'); }
      enter() {}
    }
    const names = ['say', 'list', 'fail', 'refuse', 'enter'];
    const decorate = (decorator, name) => decorator(Chat.prototype, name, Object.getOwnPropertyDescriptor(Chat.prototype, name));
    for (const name of names) decorate(SubscribeMessage(name), name);
    decorate(UseGuards({ canActivate: () => false }), 'enter');
    WebSocketGateway()(Chat);
    class App {}
    Module({ providers: [Chat] })(App);
    (async () => {
      await (await NestFactory.create(App, { logger: false })).listen(PORT, HOST);
      await ready();
      const socket = io(ORIGIN, { transports: ['websocket'] });
      for (const name of names) say(await new Promise((resolve) => socket.offAny().onAny((...event) => resolve(event)).emit(name)));
      await done();
      process.exit();
    })();`,
  steps: [
    uncounted(),
    ...counted({
      totals: { count: 5, failed: 1, refused: 2 },
      failing: { 'handler Chat.fail': 'RangeError: sold out' },
      named: ['handler Chat.say'],
    }),
  ],
  bare: { stdout: /hello.*listed.*Internal server error.*not in this room.*Forbidden/s },
});

export const plainSocketIo: Row = {
  title: 'a plain server of Socket.IO is named as work that is not counted',
  main: 'main.mjs',
  source: `import { Server } from 'socket.io'; act(async (server) => { new Server(server); await done(); });`,
  startLine: 'work that comes through the package socket.io',
  steps: [uncounted('socket.io')],
  bare: {},
};

export const sockets: Row[] = [
  {
    title: 'a server of ws is named as work that is not counted',
    source: `new (require('ws').WebSocketServer)({ noServer: true }).on('connection', say); serve();`,
    startLine: 'work that comes through the package ws',
    steps: [uncounted('ws')],
    bare: {},
  },
  {
    title: 'a program that only loads ws, as its clients do, has no such work',
    source: `require('ws'); serve();`,
    steps: [uncounted()],
    bare: {},
  },
];
