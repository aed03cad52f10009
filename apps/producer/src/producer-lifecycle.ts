/** Startup creates the topic before records flow. Shutdown stops new records before the bus closes. */
import { setTimeout as pause } from 'node:timers/promises';
import { Agent } from '@muster/agent';
import { type BackOff, backOffMs, messageOf } from '@muster/base';
import { LOGS_TOPIC, type MessageBus } from '@muster/contracts';
import { MESSAGE_BUS, whyRefused } from '@muster/messaging';
import { SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import {
  type BeforeApplicationShutdown,
  Inject,
  Injectable,
  type OnApplicationBootstrap,
  type OnModuleDestroy,
} from '@nestjs/common';
import { FollowService } from './follow/follow.service.js';
import { GeneratorService } from './generate/generator.service.js';
import { LogPublisher } from './publish/log-publisher.js';

const RETRY: BackOff = { pauseMsMin: 100, pauseMsMax: 5000 };
const FLUSH_MS_MAX = 3000;
const FLUSH_POLL_MS = 20;

@Injectable()
export class ProducerLifecycle implements OnApplicationBootstrap, OnModuleDestroy, BeforeApplicationShutdown {
  private readonly stopping = new AbortController();
  private topicsFault: string | null = 'topics are not there yet';

  constructor(
    @Inject(MESSAGE_BUS) private readonly bus: MessageBus,
    @Inject(SERVICE_HOST) private readonly host: ServiceHost,
    private readonly generator: GeneratorService,
    private readonly follow: FollowService,
    private readonly publisher: LogPublisher,
    private readonly agent: Agent,
  ) {}

  onApplicationBootstrap(): void {
    const { host, agent } = this;
    const state = () => this.busState();
    host.health.register('bus', state);
    agent.registerCheck('bus', state, { verbatim: true });
    void this.begin();
  }

  async onModuleDestroy(): Promise<void> {
    this.stopping.abort();
    this.generator.stop();
    await this.follow.stop();
  }

  /** Waits a bounded time for records in flight, so that the logged totals are final. */
  async beforeApplicationShutdown(): Promise<void> {
    const { publisher, host } = this;
    for (const endMs = performance.now() + FLUSH_MS_MAX; publisher.pending() > 0 && performance.now() < endMs;)
      await pause(FLUSH_POLL_MS);
    host.logger.info({ ...publisher.totals(), unanswered: publisher.pending() }, 'no more records');
  }

  private busState(): { ok: boolean; detail: string } {
    const status = this.bus.status();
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
        await this.bus.ensureTopics([LOGS_TOPIC]);
        this.topicsFault = null;
        this.generator.start();
        this.follow.start();
        return;
      } catch (error) {
        const fault = messageOf(error);
        if (fault !== this.topicsFault)
          this.host.logger.warn({ err: error }, 'the topic for logs cannot be made ready; trying again');
        this.topicsFault = fault.slice(0, 400);
        await pause(backOffMs(RETRY, attempt), undefined, { signal }).catch(() => undefined);
      }
    }
  }
}
