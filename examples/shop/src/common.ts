/** What the four services share. */
import { HttpException, type INestApplication, Module, type ModuleMetadata } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import pg from 'pg';

export const { env } = process;
export const host = env.LISTEN_HOST ?? '127.0.0.1';
export const port = Number(env.PORT);
export const brokers = (env.KAFKA_BROKERS ?? '127.0.0.1:9092').split(',');
const version = env.BUG === undefined ? '1.0.0' : '1.1.0';
/** Like many real pools, it has no handler for errors and no time limits. */
export const database = new pg.Pool({ connectionString: env.DATABASE_URL });

export async function createApp(parts: ModuleMetadata): Promise<INestApplication> {
  @Module(parts)
  class AppModule {}
  const app = await NestFactory.create(AppModule, { logger: ['error', 'warn'] });
  if (env.METRICS !== undefined) app.use((await import('./metrics.js')).metrics(version));
  return app.enableShutdownHooks();
}

/** Calls one instance at random, and the next one if that cannot be reached. */
export async function call<T>(urls: string | undefined, path: string, body?: object): Promise<T> {
  const all = (urls ?? '').split(',');
  const first = Math.floor(Math.random() * all.length);
  const ask = (at: number): Promise<Response> =>
    fetch(`${all[at % all.length]}${path}`, {
      ...(body && { method: 'POST', headers: { 'content-type': 'application/json' }, body: JSON.stringify(body) }),
    });
  const answer = await ask(first).catch(() => ask(first + 1));
  const value = (await answer.json()) as T;
  if (!answer.ok)
    throw new HttpException(`a service answered ${answer.status}`, answer.status < 500 ? answer.status : 502);
  return value;
}
