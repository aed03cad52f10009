/** Servers of gRPC, and the microservices, gateways and jobs of NestJS. */
import { FAILED, REFUSED, type Subject, SUCCEEDED } from './subject.js';

const GRPC = `import grpc from '@grpc/grpc-js';
  const encode = (value) => Buffer.from(JSON.stringify(value)), decode = (bytes) => JSON.parse(bytes), ADDRESS = HOST + ':' + PORT;`;
const grpcCaller = (service: string): string => `${GRPC}
  const client = new grpc.Client(ADDRESS, grpc.credentials.createInsecure());
  async function ask(ending) {
    const deadline = Date.now() + (ending === 'abandoned' ? 4000 : 60_000);
    const call = client.makeServerStreamRequest('/${service}/' + ending, encode, decode, {}, { deadline });
    const { code } = await new Promise((resolve) => call.on('error', () => {}).on('status', resolve).resume());
    return code === 0 ? 'succeeded' : code === 5 || code === 16 ? 'refused' : 'failed';
  }`;

/** `rootOf` decorates each method of `Shop`, and gives those named `limit` and `remapped` an interceptor. */
const NEST = `import 'reflect-metadata'; import * as common from '@nestjs/common'; import { NestFactory } from '@nestjs/core';
  import * as rx from 'rxjs';
  class Shop {
    async result() { return { name: 'tea' }; }
    refusal() { throw refusalOf(); }
    async thrown() { bug(); }
    values() { return rx.interval(20).pipe(rx.take(2), rx.map((at) => ({ at }))); }
    late() { return rx.interval(20).pipe(rx.map((at) => at === 0 ? { at } : bug())); }
    unencodable() { return { ...UNENCODABLE }; }
    limit() { return pause(400, {}); }
    remapped() { return {}; }
    killed() { return die(); }
  }
  const OPERATORS = { limit: rx.timeout(100), remapped: rx.map(bug), result: rx.timeout(60_000), thrown: rx.timeout(60_000) };
  function rootOf(decoratorOf, decorateClass, list) {
    for (const name of Object.getOwnPropertyNames(Shop.prototype).slice(1)) {
      const interceptor = { intercept: (_, next) => next.handle().pipe(OPERATORS[name]) };
      for (const decorate of [decoratorOf(name), ...(name in OPERATORS ? [common.UseInterceptors(interceptor)] : [])])
        decorate(Shop.prototype, name, Object.getOwnPropertyDescriptor(Shop.prototype, name));
    }
    class Root {}
    decorateClass(Shop);
    common.Module({ [list]: [Shop] })(Root);
    return Root;
  }`;
const handlers = {
  result: SUCCEEDED,
  refusal: REFUSED,
  thrown: FAILED,
  values: SUCCEEDED,
  late: FAILED,
  limit: FAILED,
  remapped: FAILED,
};

const microservice = (transport: string, options: string): Subject => ({
  title: `a microservice of NestJS over ${transport}`,
  hooks: ['nestjs'],
  ...(transport === 'REDIS' && { broker: 'redis' }),
  server: `${NEST} import { MessagePattern, RpcException, Transport } from '@nestjs/microservices';
    const refusalOf = () => new RpcException('no such order');
    const root = rootOf((name) => MessagePattern(UNIQUE + name), common.Controller(), 'controllers');
    await (await NestFactory.createMicroservice(root, { transport: Transport.${transport}, options: ${options}, logger: false })).listen();`,
  caller: `import { ClientProxyFactory, Transport } from '@nestjs/microservices'; import * as rx from 'rxjs';
    const client = ClientProxyFactory.create({ transport: Transport.${transport}, options: ${options} });
    await client.connect();
    const ask = (ending) => rx.lastValueFrom(client.send(UNIQUE + ending, 1).pipe(rx.timeout(15_000)))
      .then(() => 'succeeded', ({ message }) => message === 'no such order' ? 'refused' : 'failed');`,
  endings: { ...handlers, unencodable: FAILED },
  dies: true,
});

export const MESSAGES: Subject[] = [
  {
    title: 'gRPC behind interceptors',
    hooks: ['@grpc/grpc-js'],
    server: `${GRPC}
      const intercept = ({ path }, call) => new grpc.ServerInterceptingCall(call, {
        start: (next) => next({ onReceiveMetadata: (metadata, pass) => {
          const code = { '/shop.Till/unauthenticated': 16, '/shop.Till/shed': 14 }[path];
          if (code) call.sendStatus({ code, details: 'no' }); else pass(metadata);
        } }),
        sendStatus: (status, next) => next({ ...status, code: { '/shop.Till/remapped': 13, '/shop.Till/excused': 0 }[path] ?? status.code }),
      });
      const server = new grpc.Server({ interceptors: [intercept], 'grpc.max_send_message_length': 1000 });
      const result = (_, answer) => setImmediate(answer, null, 'tea');
      const unary = {
        result, remapped: result, unauthenticated: result, shed: result, thrown: bug, abandoned() {}, killed: die,
        refusal: (_, answer) => answer({ code: 5, details: 'no such order' }),
        excused: (_, answer) => answer(new Error('no cache')),
        unencodable: (_, answer) => answer(null, UNENCODABLE),
        oversized: (_, answer) => answer(null, BIG),
        limit: (_, answer) => setTimeout(answer, 100, { code: 4, details: 'too slow' }),
      };
      const streams = {
        values: (call) => call.write(1, () => call.end()),
        late: (call) => call.write(1, () => call.emit('error', new TypeError('no price'))),
        'bad-value': (call) => { call.write(UNENCODABLE); call.end(); },
      };
      for (const [name, handler] of Object.entries({ ...unary, ...streams }))
        server.register('/shop.Till/' + name, handler, encode, decode, name in unary ? 'unary' : 'serverStream');
      await new Promise((resolve) => server.bindAsync(ADDRESS, grpc.ServerCredentials.createInsecure(), resolve));`,
    caller: grpcCaller('shop.Till'),
    endings: {
      ...handlers,
      unauthenticated: REFUSED,
      shed: FAILED,
      excused: SUCCEEDED,
      unencodable: FAILED,
      oversized: FAILED,
      'bad-value': FAILED,
      abandoned: FAILED,
    },
    dies: true,
  },
  {
    title: 'gRPC under NestJS',
    hooks: ['nestjs', '@grpc/grpc-js'],
    server: `${GRPC} ${NEST} import { GrpcMethod, RpcException, Transport } from '@nestjs/microservices';
      const refusalOf = () => new RpcException({ code: 5, message: 'no such order' });
      const root = rootOf((name) => GrpcMethod('Till', name), common.Controller(), 'controllers');
      const methods = Object.getOwnPropertyNames(Shop.prototype).slice(1).map((name) => [name, {
        path: '/shop.Till/' + name, originalName: name, requestStream: false, responseStream: name === 'values' || name === 'late',
        requestSerialize: encode, requestDeserialize: decode, responseSerialize: encode, responseDeserialize: decode,
      }]);
      const options = { url: ADDRESS, package: 'shop', packageDefinition: { 'shop.Till': Object.fromEntries(methods) } };
      await (await NestFactory.createMicroservice(root, { transport: Transport.GRPC, options, logger: false })).listen();`,
    caller: grpcCaller('shop.Till'),
    endings: { ...handlers, unencodable: FAILED },
    dies: true,
  },
  microservice('TCP', '{ host: HOST, port: PORT }'),
  microservice('REDIS', '{ host: HOST, port: Number(new URL(BROKER).port) }'),
  {
    title: 'a gateway of NestJS over Socket.IO',
    hooks: ['nestjs'],
    server: `${NEST} import { SubscribeMessage, WebSocketGateway, WsException } from '@nestjs/websockets';
      const refusalOf = () => new WsException('no such order');
      const root = rootOf(SubscribeMessage, WebSocketGateway({ perMessageDeflate: true }), 'providers');
      await (await NestFactory.create(root, { logger: false })).listen(PORT, HOST);`,
    // An error may follow an acknowledgement, so the caller waits for one before it trusts that.
    caller: `import { io } from 'socket.io-client';
      async function ask(ending) {
        const socket = io(URL_OF_SERVER, { transports: ['websocket'], forceNew: true });
        const exception = new Promise((resolve) => socket.on('exception', resolve));
        return Promise.race([
          socket.timeout(15_000).emitWithAck(ending, 1).then(() => pause(3000, 'succeeded')),
          exception.then(({ message }) => message === 'no such order' ? 'refused' : 'failed'),
        ]);
      }`,
    endings: { ...handlers, unencodable: FAILED },
    dies: true,
  },
];
