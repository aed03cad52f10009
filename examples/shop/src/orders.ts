/** Takes orders. With `BUG=start` it lacks a setting, and with `BUG=route` it cannot take one. */
import { Body, Controller, Get, Inject, NotFoundException, Param, ParseIntPipe, Post } from '@nestjs/common';
import { ClientKafka, ClientsModule, Transport } from '@nestjs/microservices';
import { brokers, call, createApp, database, env, host, port } from './common.js';

const TAXES: Record<string, { rate: number }> = env.BUG === 'route' ? {} : { de: { rate: 0.19 } };

interface Purchase {
  readonly productId: number;
  readonly email?: string;
  readonly country?: string;
}

@Controller('orders')
class OrdersController {
  constructor(@Inject('KAFKA') private readonly kafka: ClientKafka) {
    if (env.BUG === 'start') throw new Error('PAYMENT_URL is not set');
  }

  @Post()
  async buy(@Body() { productId, email, country = 'de' }: Purchase): Promise<object> {
    const { cents } = await call<{ cents: number }>(env.CATALOG_URLS, `/products/${Number(productId)}`);
    const total = Math.round(cents * (1 + TAXES[country].rate));
    const { rows } = await database.query('INSERT INTO shop.orders (product, cents) VALUES ($1, $2) RETURNING id', [
      productId,
      total,
    ]);
    // Nobody awaits this, so the event is lost without a sign while Kafka is away.
    this.kafka.emit('purchases', { id: rows[0].id, email });
    return rows[0];
  }

  @Get(':id')
  async one(@Param('id', ParseIntPipe) id: number): Promise<object> {
    const { rows } = await database.query('SELECT product, cents FROM shop.orders WHERE id = $1', [id]);
    if (rows.length === 0) throw new NotFoundException();
    return { ...rows[0], product: await call(env.CATALOG_URLS, `/products/${rows[0].product}`) };
  }
}

const kafka = ClientsModule.register([
  { name: 'KAFKA', transport: Transport.KAFKA, options: { client: { brokers }, producerOnlyMode: true } },
]);
await (await createApp({ imports: [kafka], controllers: [OrdersController] })).listen(port, host);
