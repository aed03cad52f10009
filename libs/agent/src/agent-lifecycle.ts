/**
 * Ties the agent to a NestJS application: it starts once the application listens, and leaves on shutdown.
 *
 * `AgentModule` loads this file on demand, so that members without NestJS do not load it.
 */
import {
  type BeforeApplicationShutdown,
  type DynamicModule,
  Inject,
  Injectable,
  Module,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { type AbstractHttpAdapter, HttpAdapterHost, ModulesContainer } from '@nestjs/core';
import type { Subscription } from 'rxjs';
import { Agent } from './agent.js';
import type { AgentAsyncOptions } from './agent.module.js';
import { watchNestConsumers } from './consumers/watch-nest.js';
import { FirstToStop } from './nest/first-to-stop.js';
import type { AgentOptions } from './options.js';

const AGENT_OPTIONS = Symbol('AGENT_OPTIONS');

@Injectable()
export class AgentLifecycle implements OnApplicationBootstrap, OnModuleDestroy, BeforeApplicationShutdown {
  private listening: Subscription | undefined;

  constructor(
    @Inject(Agent) private readonly agent: Agent,
    @Inject(HttpAdapterHost) private readonly host: HttpAdapterHost,
  ) {}

  /**
   * A known member may get requests, so an HTTP application sends heartbeats only once it listens. Its server may have
   * been opened before the application was created, which Nest does not report.
   */
  onApplicationBootstrap(): void {
    const adapter: AbstractHttpAdapter | null | undefined = this.host.httpAdapter;
    const server: unknown = adapter?.getHttpServer();
    const servesHttp = adapter !== undefined && adapter !== null;
    if (servesHttp && !this.host.listening && !isListening(server))
      this.listening = this.host.listen$.subscribe(() => void this.agent.start());
    else void this.agent.start();
  }

  /** `FirstToStop` has usually announced the leave already. */
  async onModuleDestroy(): Promise<void> {
    this.listening?.unsubscribe();
    await this.agent.announceLeaving();
  }

  async beforeApplicationShutdown(): Promise<void> {
    await this.agent.leave();
  }
}

function isListening(server: unknown): boolean {
  return typeof server === 'object' && server !== null && 'listening' in server && server.listening === true;
}

function agentOf(options: AgentOptions, modules: ModulesContainer): Agent {
  const agent = new Agent(options);
  const { watchConsumers } = options;
  if (watchConsumers)
    watchNestConsumers(modules, (consumer) =>
      agent.watchConsumer(consumer, watchConsumers === true ? {} : watchConsumers),
    );
  return agent;
}

@Module({})
class AgentNestModule {}

export function agentNestModule({ imports = [], inject = [], useFactory }: AgentAsyncOptions): DynamicModule {
  return {
    module: AgentNestModule,
    global: true,
    imports: [...imports, FirstToStop],
    providers: [
      { provide: AGENT_OPTIONS, useFactory, inject },
      { provide: Agent, useFactory: agentOf, inject: [AGENT_OPTIONS, ModulesContainer] },
      AgentLifecycle,
    ],
    exports: [Agent],
  };
}
