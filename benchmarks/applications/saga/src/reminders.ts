/** Looks for unpaid orders every five seconds. */
import { createServer } from 'node:http';
import { Injectable, Module } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cron, ScheduleModule, SchedulerRegistry } from '@nestjs/schedule';
import { env, isSwitchedOn } from './common.js';
import { database, Order } from './database.js';

@Injectable()
class Reminders {
  @Cron('*/5 * * * * *', { name: 'reminders' })
  async send(): Promise<void> {
    await database.manager.countBy(Order, { status: 'placed' });
  }
}

@Module({ imports: [ScheduleModule.forRoot()], providers: [Reminders] })
class AppModule {}

const app = await NestFactory.createApplicationContext(AppModule);
const job = app.enableShutdownHooks().get(SchedulerRegistry).getCronJob('reminders');
// This stands in for a timer that dies while its process lives.
setInterval(() => void (isSwitchedOn('timer-dies') ? job.stop() : job.start()), 1000).unref();
createServer((_, response) => response.end()).listen(Number(env.PORT), env.LISTEN_HOST);
