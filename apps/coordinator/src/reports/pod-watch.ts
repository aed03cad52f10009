/** Asks Kubernetes why members have ended. Nothing waits for it: problems and `why` show what has come so far. */
import { type Timer, TIMERS, type Timers } from '@muster/base';
import { POD_TICK_MS, type PodLookup, PodLookups } from '@muster/reports';
import { SERVICE_CONFIG, SERVICE_HOST, type ServiceHost } from '@muster/service-host';
import { Inject, Injectable, type OnModuleDestroy, type OnModuleInit } from '@nestjs/common';
import { Counter } from 'prom-client';
import { Cluster } from '../agreement/cluster.js';
import { ProblemInputs } from '../recording/problem-inputs.js';
import { PodApi } from './pod-api.js';
import type { PodFactsSettings } from './settings.js';

@Injectable()
export class PodWatch implements OnModuleInit, OnModuleDestroy {
  private timer: Timer | undefined;

  constructor(
    private readonly inputs: ProblemInputs,
    private readonly cluster: Cluster,
    @Inject(SERVICE_CONFIG) private readonly config: { readonly podFacts: PodFactsSettings },
    @Inject(SERVICE_HOST) private readonly host: Pick<ServiceHost, 'metrics' | 'logger'>,
    @Inject(TIMERS) private readonly timers: Pick<Timers, 'every' | 'nowMs'>,
  ) {}

  onModuleInit(): void {
    const { podFacts } = this.config;
    const requests = new Counter({
      name: 'cluster_pod_requests_total',
      help: 'Requests to Kubernetes for the pod of a member that has ended.',
      labelNames: ['result'],
      registers: [this.host.metrics],
    });
    if (podFacts.namespaces.length === 0) return;
    const api = new PodApi(podFacts, this.host.logger);
    const lookups = new PodLookups(podFacts.namespaces, Date.parse);
    const ask = async (lookup: PodLookup): Promise<void> => {
      const answer = await api.get(lookup);
      requests.inc({ result: answer.result });
      lookups.take(lookup, answer);
      const { nodeId, incarnation, facts } = lookup.of;
      if (facts !== undefined) this.inputs.take({ kind: 'pod', pod: { nodeId, incarnation, facts } });
    };
    this.timer = this.timers.every(POD_TICK_MS, () => {
      const ends = this.inputs.state.reports.podEnds((nodeId) => this.cluster.membership.member(nodeId)?.record);
      for (const lookup of lookups.due(ends, this.timers.nowMs())) void ask(lookup);
    });
  }

  onModuleDestroy(): void {
    this.timer?.cancel();
  }
}
