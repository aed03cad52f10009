/** Takes the customers' requests. It begins the saga, and ends it when an order is shipped. */
import { randomUUID } from 'node:crypto';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import {
  Body,
  Controller,
  Get,
  InternalServerErrorException,
  Logger,
  Module,
  Param,
  ParseIntPipe,
  Post,
  Res,
  UploadedFile,
  UseGuards,
  UseInterceptors,
} from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { JwtModule } from '@nestjs/jwt';
import { ClientKafka, EventPattern, Payload } from '@nestjs/microservices';
import { FileInterceptor, type NestExpressApplication } from '@nestjs/platform-express';
import { lastValueFrom, timeout } from 'rxjs';
import { JwtGuard, LoginController } from './auth.js';
import { connectProducer, consumerOptionsOf, env, isSwitchedOn, type OrderEvent } from './common.js';
import { database, Order, Setting } from './database.js';

interface PageResponse {
  render(view: string, data: object, done?: (error: Error | null, html: string) => void): void;
  send(html: string): void;
}

const publish = await connectProducer('storefront');
const QUOTE_MS_MAX = 3000;
const quotes = new ClientKafka(consumerOptionsOf('storefront').options ?? {});
for (const topic of env.QUOTE_TOPICS?.split(',') ?? []) quotes.subscribeToResponseOf(topic);
if (env.QUOTE_TOPICS) await quotes.connect();
const orders = database.getRepository(Order);

const lacksAddress = (id: number): boolean =>
  isSwitchedOn('addresses-missing') ? id % 5 < 2 : id % Number(env.WITHOUT_ADDRESS_EVERY) === 0;

async function placeOrder(total: number, merchant?: string): Promise<OrderEvent> {
  const order = orders.create({ total });
  await orders.insert(order);
  const event = { id: order.id, total, address: { country: 'NL' }, isImported: merchant !== undefined };
  await publish(
    'order.placed',
    merchant ?? order.id,
    lacksAddress(order.id) ? { ...event, address: undefined } : event,
  );
  return event;
}

@Controller()
@UseGuards(JwtGuard)
class OrdersController {
  private readonly logger = new Logger(OrdersController.name);

  @Post('orders')
  create(@Body('total', ParseIntPipe) total: number): Promise<object> {
    return placeOrder(total);
  }

  /** The orders of one merchant share a key, so that they stay in order. */
  @Post('imports')
  async import(@Body() { merchant, totals }: { merchant: string; totals: number[] }): Promise<void> {
    await Promise.all(totals.map((total) => placeOrder(total, merchant)));
  }

  @Get('quotes')
  quote(): Promise<object> {
    const topic = isSwitchedOn('quotes-v2') ? 'quote.request.v2' : 'quote.request';
    return lastValueFrom(quotes.send<object>(topic, {}).pipe(timeout(QUOTE_MS_MAX)));
  }

  /** A scheduler calls this once a night. */
  @Post('statements')
  async requestStatements(@Body('customers', ParseIntPipe) customers: number): Promise<void> {
    for (let customer = 0; customer < customers; customer++) await publish('statement.due', customer, { customer });
  }

  @Post('attachments')
  @UseInterceptors(FileInterceptor('file'))
  async attach(@UploadedFile() file: { buffer: Buffer }): Promise<object> {
    const name = randomUUID();
    try {
      await writeFile(join(env.DATA_FOLDER, name), file.buffer);
      return { name };
    } catch (error) {
      this.logger.error('Could not store the attachment', (error as Error).stack);
      throw new InternalServerErrorException('Upload failed');
    }
  }
}

@Controller()
class PagesController {
  private readonly logger = new Logger(PagesController.name);

  @Get('tracking/:id')
  async track(@Param('id', ParseIntPipe) id: number, @Res() response: PageResponse): Promise<void> {
    try {
      const theme = await database.manager.findOneByOrFail(Setting, { name: 'theme' });
      const order = await orders.findOneByOrFail({ id });
      const render = promisify<string, object, string>(response.render.bind(response));
      response.send(await render(`${theme.value}/tracking`, { order }));
    } catch (error) {
      this.logger.error(error);
      response.render('error', {});
    }
  }
}

@Controller()
class SagaController {
  private readonly logger = new Logger(SagaController.name);

  @EventPattern('order.shipped')
  async complete(@Payload() { id }: OrderEvent): Promise<void> {
    try {
      await orders.update(id, { status: 'shipped' });
    } catch (error) {
      this.logger.error(error);
    }
  }
}

@Module({
  imports: [JwtModule.register({ secret: 'only-for-the-corpus', signOptions: { expiresIn: '1h' } })],
  controllers: [LoginController, OrdersController, PagesController, SagaController],
})
class AppModule {}

await mkdir(env.DATA_FOLDER, { recursive: true });
const app = await NestFactory.create<NestExpressApplication>(AppModule);
app.setViewEngine('ejs');
app.connectMicroservice(consumerOptionsOf('storefront'));
await app.startAllMicroservices();
await app.enableShutdownHooks().listen(env.PORT, env.LISTEN_HOST);
