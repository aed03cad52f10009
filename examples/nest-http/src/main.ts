/** A NestJS application that gets no requests while its database is away and another instance can take them. */
import { Controller, Get, Injectable, Module, Param, Post } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Agent, AgentModule } from 'muster-agent';

const port = Number(process.env.PORT ?? 9200);
/** All of them. The default is the cluster of `npm start`. */
const coordinators = (
  process.env.MUSTER_CLUSTER_COORDINATORS ?? 'http://127.0.0.1:8081,http://127.0.0.1:8181,http://127.0.0.1:8281'
).split(',');

/** Stands for a real database. */
@Injectable()
class Database {
  isUp = true;

  constructor(agent: Agent) {
    agent.registerCheck('database', () => this.isUp, { critical: true });
  }
}

@Controller()
class StockController {
  constructor(private readonly database: Database) {}

  @Get('items/:id')
  item(@Param('id') id: string): { id: string; count: number } {
    if (!this.database.isUp) throw new Error('the database is away');
    return { id, count: 3 };
  }

  @Post('database/toggle')
  toggle(): { isUp: boolean } {
    this.database.isUp = !this.database.isUp;
    return { isUp: this.database.isUp };
  }
}

@Module({
  imports: [
    AgentModule.forRoot({
      service: 'stock',
      nodeId: `stock-${port}`,
      httpUrl: `http://127.0.0.1:${port}`,
      coordinators,
      tags: { expose: 'true' }, // opens it at the gateway, below /svc/stock
    }),
  ],
  controllers: [StockController],
  providers: [Database],
})
class StockModule {}

const app = await NestFactory.create(StockModule);
// With shutdown hooks, SIGTERM is a clean leave and not a failure.
await app.enableShutdownHooks().listen(port, '127.0.0.1');
