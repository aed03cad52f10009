/** Startup creates the topic before records flow. Shutdown stops new records before the bus closes. */
import { setTimeout as pause } from 'node:timers/promises';
import type { Agent } from '@muster/agent';
import { type BackOff, backOffMs } from '@muster/base';
import { LOGS_TOPIC, type MessageBus } from '@muster/contracts';
import { whyRefused } from '@muster/messaging';
import type { ServiceHost } from '@muster/service-host';
import type { BeforeApplicationShutdown, OnApplicationBootstrap, OnModuleDestroy } from '@nestjs/common';
import type { FollowService } from './follow/follow.service.js';
import type { GeneratorService } from './generate/generator.service.js';
import type { LogPublisher } from './publish/log-publisher.js';

export interface ProducerLifecycleParts {
  readonly bus: MessageBus;
  readonly host: ServiceHost;
  readonly generator: GeneratorService;
  readonly follow: FollowService;
  readonly publisher: LogPublisher;
  readonly agent: Agent;
}

const RETRY: BackOff = { pauseMsMin: 100, pauseMsMax: 5000 };
const FLUSH_MS_MAX = 3000;
const FLUSH_LOOK_MS = 20;

export class ProducerLifecycle implements OnApplicationBootstrap, OnModuleDestroy, BeforeApplicationShutdown {
  private readonly stopping = new AbortController();
  private topicsFault: string | null = 'topics are not there yet';

  constructor(private readonly parts: ProducerLifecycleParts) {}

  onApplicationBootstrap(): void {
    const { host, agent } = this.parts;
    const state = () => this.busState();
    host.health.register('bus', state);
    agent.registerCheck('bus', state);
    void this.begin();
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    this.parts.generator.stop();
    await this.parts.follow.stop();
  }

  /** Waits a bounded time for records in flight, so that the logged totals are final. */
  async beforeApplicationShutdown(): Promise<void> {
    const { publisher, host } = this.parts;
    for (const endMs = performance.now() + FLUSH_MS_MAX; publisher.pending() > 0 && performance.now() < endMs;)
      await pause(FLUSH_LOOK_MS);
    host.logger.info({ ...publisher.totals(), unanswered: publisher.pending() }, 'no more records');
  }

  private busState(): { ok: boolean; detail: string } {
    const status = this.parts.bus.status();
    const { state, detail } = status;
    const refused = whyRefused(status, [LOGS_TOPIC.name]);
    if (refused !== '') return { ok: false, detail: refused };
    if (this.topicsFault !== null) return { ok: false, detail: this.topicsFault };
    return { ok: state === 'up', detail: detail === '' ? state : detail };
  }

  /** Runs in the background: HTTP is served before the bus is available, and records flow once it is. */
  private async begin(): Promise<void> {
    const { signal } = this.stopping;
    for (let attempt = 0; !signal.aborted; attempt++) {
      try {
        await this.parts.bus.ensureTopics([LOGS_TOPIC]);
        this.topicsFault = null;
        this.parts.generator.start();
        this.parts.follow.start();
        return;
      } catch (error) {
        const fault = error instanceof Error ? error.message : String(error);
        if (fault !== this.topicsFault)
          this.parts.host.logger.warn({ err: error }, 'the topic for logs cannot be made ready; trying again');
        this.topicsFault = fault.slice(0, 200);
        await pause(backOffMs(RETRY, attempt), undefined, { signal }).catch(() => undefined);
      }
    }
  }
}
