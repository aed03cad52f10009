/** Start it several times: the scheduled job runs on one instance, and moves to another when that one ends. */
import { Injectable, Module, type OnApplicationBootstrap } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { Cron, ScheduleModule } from '@nestjs/schedule';
import { Agent, AgentModule, type Leadership, type Lease } from 'muster-agent';

/** All of them. The default is the cluster of `npm start`. */
const coordinators = (
  process.env.MUSTER_CLUSTER_COORDINATORS ?? 'http://127.0.0.1:8081,http://127.0.0.1:8181,http://127.0.0.1:8281'
).split(',');

@Injectable()
class Invoices implements OnApplicationBootstrap {
  private leadership?: Leadership;

  constructor(private readonly agent: Agent) {}

  onApplicationBootstrap(): void {
    // With keepMs, a successor whose clock is late does not repeat the last tick.
    // With graceMs, a shutdown lets a running job finish.
    this.leadership = this.agent.lead('invoices', undefined, { keepMs: 1000, graceMs: 20_000 });
  }

  @Cron('*/2 * * * * *', { waitForCompletion: true })
  async tick(): Promise<void> {
    // Only the holder runs it. If its runs keep failing, the lease moves to another instance.
    await this.leadership?.run((lease) => this.send(lease));
  }

  /** Stands for real work, which would pass the signal on and write with the token. */
  private async send({ token }: Lease): Promise<void> {
    console.log(`tick ${new Date().toISOString().slice(11, 19)} with token ${token}`);
  }
}

@Module({
  imports: [
    ScheduleModule.forRoot(),
    AgentModule.forRoot({
      service: 'invoices',
      // Without one, each process gets an id of its own.
      nodeId: process.env.NODE_ID,
      // Coordinators see at this port that the process has ended.
      probe: { host: '127.0.0.1' },
      coordinators,
    }),
  ],
  providers: [Invoices],
})
class InvoicesModule {}

const app = await NestFactory.createApplicationContext(InvoicesModule);
// With shutdown hooks, SIGTERM releases the lease.
app.enableShutdownHooks();
