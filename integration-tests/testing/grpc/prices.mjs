/** A NestJS service that answers gRPC calls with its port. After SIGUSR2 its handler throws. */
import 'reflect-metadata';
import { Controller, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { GrpcMethod, GrpcStreamMethod, Transport } from '@nestjs/microservices';
import { map } from 'rxjs';

const { PORT } = process.env;
let isBroken = false;
process.on('SIGUSR2', () => (isBroken = true));

class Prices {
  get() {
    if (isBroken) throw new TypeError('there is no price list');
    return { text: PORT };
  }

  talk(messages) {
    return messages.pipe(map(({ text }) => ({ text: text.toUpperCase() })));
  }
}
class App {}

for (const [name, decorator] of [
  ['get', GrpcMethod('Prices', 'Get')],
  ['talk', GrpcStreamMethod('Prices', 'Talk')],
]) {
  const descriptor = Object.getOwnPropertyDescriptor(Prices.prototype, name);
  Object.defineProperty(Prices.prototype, name, Reflect.decorate([decorator], Prices.prototype, name, descriptor));
}
Controller()(Prices);
Module({ controllers: [Prices] })(App);

const options = {
  package: 'shop',
  protoPath: `${import.meta.dirname}/prices.proto`,
  url: `127.0.0.1:${PORT}`,
  gracefulShutdown: true,
};
const app = await NestFactory.createMicroservice(App, { transport: Transport.GRPC, options });
await app.enableShutdownHooks(['SIGTERM']).listen();
