import 'reflect-metadata';
import { failureOf, freePort, until } from '@muster/testing';
import { Controller, type INestMicroservice, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import {
  ClientTCP,
  EventPattern,
  MessagePattern,
  type MicroserviceOptions,
  RpcException,
  Transport,
} from '@nestjs/microservices';
import { firstValueFrom, lastValueFrom, NEVER, of, startWith, tap, toArray } from 'rxjs';
import { clientOf, closeAll, later } from '../testing/cluster.js';
import { FakeWatchServer, memberAt } from '../testing/fake-watch-server.js';

afterEach(closeAll);

async function serviceOn(port: number): Promise<{ service: INestMicroservice; seen: unknown[] }> {
  const seen: unknown[] = [];
  @Controller()
  class Invoices {
    @MessagePattern('invoice.get')
    get(id: number) {
      if (id < 0) throw new RpcException('no such invoice');
      return { id, port };
    }

    @MessagePattern('invoice.lines')
    lines() {
      return of('a', 'b');
    }

    @MessagePattern('invoice.wait')
    wait() {
      seen.push('wait');
      return new Promise(() => {});
    }

    @MessagePattern('invoice.follow')
    follow() {
      return NEVER.pipe(startWith('first'));
    }

    @EventPattern('invoice.paid')
    paid(id: number) {
      seen.push(id);
    }
  }
  @Module({ controllers: [Invoices] })
  class Billing {}
  const options: MicroserviceOptions = { transport: Transport.TCP, options: { host: '127.0.0.1', port } };
  const service = await NestFactory.createMicroservice<MicroserviceOptions>(Billing, { ...options, logger: false });
  await service.listen();
  later(() => service.close());
  return { service, seen };
}

async function billing() {
  const ports = [await freePort(), await freePort()];
  const services = await Promise.all(ports.map(serviceOn));
  const watchServer = await FakeWatchServer.start(
    ports.map((port, index) =>
      memberAt('http://127.0.0.1:1', { nodeId: `billing-${index}`, tags: { tcp: `${port}` } }),
    ),
  );
  later(() => watchServer.close());
  const client = clientOf(watchServer.url)
    .service('billing')
    .nestClient(ClientTCP, { port: ({ tags }) => Number(tags['tcp']) });
  later(() => client.close());
  return { client, services, ports };
}

test('a message is answered by an instance, whatever the answer is', async () => {
  const { client, services, ports } = await billing();
  const answer = await firstValueFrom(client.send('invoice.get', 7));
  expect(answer).toEqual({ id: 7, port: expect.any(Number) });
  expect(ports).toContain(answer.port);
  expect(await lastValueFrom(client.send('invoice.lines', {}).pipe(toArray()))).toEqual(['a', 'b']);
  expect(await failureOf(firstValueFrom(client.send('invoice.get', -1)))).toMatchObject({ message: 'no such invoice' });
  await lastValueFrom(client.emit('invoice.paid', 7), { defaultValue: null });
  await until('the event', () => services.some(({ seen }) => seen.includes(7)));
});

test('a message to an instance that is gone goes to another one; one that it may have handled does not', async () => {
  const { client, services, ports } = await billing();
  await services[0]?.service.close();
  const answers = await Promise.all(Array.from({ length: 8 }, () => firstValueFrom(client.send('invoice.get', 7))));
  expect(new Set(answers.map(({ port }) => port))).toEqual(new Set([ports[1]]));
  const waiting = failureOf(firstValueFrom(client.send('invoice.wait', {})));
  await until('the message', () => services[1]?.seen.includes('wait') === true);
  await services[1]?.service.close();
  expect(await waiting).toMatchObject({ code: 'MEMBER_FAILED' });
});

test('a microservice without HTTP is reached at the address that it announces', async () => {
  const port = await freePort();
  await serviceOn(port);
  const watchServer = await FakeWatchServer.start([
    memberAt('http://127.0.0.1:1', { httpUrl: null, tags: { 'rpc-url': `tcp://127.0.0.1:${port}` } }),
  ]);
  later(() => watchServer.close());
  const client = clientOf(watchServer.url).service('billing').nestClient(ClientTCP, {});
  later(() => client.close());
  expect(await firstValueFrom(client.send('invoice.get', 7))).toEqual({ id: 7, port });
  await expect(clientOf(watchServer.url).service('billing').fetch('/')).rejects.toMatchObject({ code: 'NO_MEMBER' });
});

test('DOWN ends an unanswered message and a stream of answers that has fallen silent', async () => {
  const port = await freePort();
  const { seen } = await serviceOn(port);
  const facts = { httpUrl: null, tags: { 'rpc-url': `tcp://127.0.0.1:${port}` } };
  const watchServer = await FakeWatchServer.start([memberAt('http://127.0.0.1:1', facts)]);
  later(() => watchServer.close());
  const client = clientOf(watchServer.url).service('billing').nestClient(ClientTCP, {});
  later(() => client.close());
  const waiting = failureOf(firstValueFrom(client.send('invoice.wait', {})));
  const following = failureOf(lastValueFrom(client.send('invoice.follow', {}).pipe(tap((line) => seen.push(line)))));
  await until('both are under way', () => seen.length === 2);
  watchServer.set([memberAt('http://127.0.0.1:1', { ...facts, status: 'DOWN' })]);
  expect(await waiting).toMatchObject({ code: 'MEMBER_FAILED', message: expect.stringContaining('did not answer') });
  expect(await following).toMatchObject({ code: 'MEMBER_FAILED', message: expect.stringContaining('did not finish') });
}, 20_000);
