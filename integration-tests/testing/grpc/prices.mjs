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

const decorate = (name, decorator) =>
  decorator(Prices.prototype, name, Object.getOwnPropertyDescriptor(Prices.prototype, name));
decorate('get', GrpcMethod('Prices', 'Get'));
Object.defineProperty(Prices.prototype, 'talk', decorate('talk', GrpcStreamMethod('Prices', 'Talk')));
Controller()(Prices);
Module({ controllers: [Prices] })(App);

const options = {
  package: 'shop',
  protoPath: `${import.meta.dirname}/prices.proto`,
  url: `127.0.0.1:${PORT}`,
  gracefulShutdown: true,
};
const app = await NestFactory.createMicroservice(App, { transport: Transport.GRPC, options });
await app.enableShutdownHooks().listen();
