// A NestJS server with one realistic request: validation, three queries by TypeORM, Redis, a `fetch` and a log line.
// Decorators are applied by hand, so that the program needs no compiler.
require('reflect-metadata');
const { Body, Controller, Module, Post, ValidationPipe } = require('@nestjs/common');
const { NestFactory } = require('@nestjs/core');
const { IsEmail, IsInt, Min } = require('class-validator');
const { Redis } = require('ioredis');
const pino = require('pino');
const { DataSource, EntitySchema } = require('typeorm');

const { DATABASE_URL, PORT, RATES_URL, REDIS_URL } = process.env;
const [id, int, text] = [{ type: 'int', primary: true, generated: true }, { type: 'int' }, { type: 'text' }];
const Product = new EntitySchema({ name: 'orders', columns: { id, item: text, cents: int } });
const Purchase = new EntitySchema({ name: 'purchases', columns: { id, productId: int, email: text, cents: int } });
const database = new DataSource({ type: 'postgres', url: DATABASE_URL, entities: [Product, Purchase] });
const redis = new Redis(REDIS_URL);
const log = pino(pino.destination('/dev/null'));

class NewPurchase {}
for (const [field, rules] of Object.entries({ productId: [IsInt()], quantity: [IsInt(), Min(1)], email: [IsEmail()] }))
  Reflect.decorate(rules, NewPurchase.prototype, field, undefined);

class Purchases {
  async create({ productId, quantity, email }) {
    const product = await database.manager.findOneByOrFail(Product, { id: productId });
    const earlier = await database.manager.find(Purchase, { where: { email }, order: { id: 'DESC' }, take: 3 });
    const discount = Number(await redis.get(`discount:${email}`));
    const { rate = 1 } = await (await fetch(RATES_URL)).json();
    const cents = Math.round(quantity * product.cents * rate) - discount;
    const { identifiers } = await database.manager.insert(Purchase, { productId, email, cents });
    log.info({ productId, cents }, 'purchased');
    return { id: identifiers[0].id, cents, earlier };
  }
}
Reflect.defineMetadata('design:paramtypes', [NewPurchase], Purchases.prototype, 'create');
Body()(Purchases.prototype, 'create', 0);
Post()(Purchases.prototype, 'create', Object.getOwnPropertyDescriptor(Purchases.prototype, 'create'));
Controller('purchases')(Purchases);

class Shop {}
Module({ controllers: [Purchases] })(Shop);

async function main() {
  await database.initialize();
  const app = await NestFactory.create(Shop, { logger: ['error'] });
  await app.useGlobalPipes(new ValidationPipe({ transform: true, whitelist: true })).listen(PORT, '127.0.0.1');
}

void main();
