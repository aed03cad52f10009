/** Products and their prices. With `BUG=leak` it keeps memory for each request. */
import { Controller, Get, NotFoundException, Param, ParseIntPipe } from '@nestjs/common';
import { createApp, database, env, host, port } from './common.js';

@Controller('products')
class ProductsController {
  private readonly cache: number[][] = [];

  @Get(':id')
  async one(@Param('id', ParseIntPipe) id: number): Promise<object> {
    if (env.BUG === 'leak') this.cache.push(Array.from({ length: 30_000 }, Math.random));
    const { rows } = await database.query('SELECT id, cents FROM shop.products WHERE id = $1', [id]);
    if (rows.length === 0) throw new NotFoundException();
    return rows[0];
  }
}

await (await createApp({ controllers: [ProductsController] })).listen(port, host);
