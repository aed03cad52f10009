/** The consumer's service definition: settings, modules, subscription. Used by `main` and by in-process tests. */
import { holdNodeId } from '@muster/agent';
import { serviceBus } from '@muster/messaging';
import { dataGate, type ServiceDefinition } from '@muster/service-host';
import { type ConsumerConfig, consumerSchema, databaseUrlOf } from './config.js';
import { type ConsumerApp, consumerApp } from './consumer.module.js';
import { databaseKind } from './database/open.js';
import { holdAnswers } from './query/held-answers.js';

/** Large batches fill whole blocks. The embedded database blocks the process while it stores one. */
const BATCH_RECORDS_MAX = { postgres: 5000, pglite: 1000 };

export function consumerService(env: Readonly<Record<string, string | undefined>>): ServiceDefinition<ConsumerConfig> {
  let consumer: ConsumerApp | undefined;
  return {
    env,
    service: 'consumer',
    schema: consumerSchema,
    holdNodeId,
    build: (config, host) => {
      const bus = serviceBus({ config, host, batchRecordsMax: BATCH_RECORDS_MAX[databaseKind(databaseUrlOf(config))] });
      consumer = consumerApp({ config, host, bus });
      return consumer.module;
    },
    describeApi: async (document) => {
      const { describeConsumerApi } = await import('./api-description.js');
      describeConsumerApi(document);
    },
    gate: (_app, config, host) => dataGate(config, host),
    configure: (app) => {
      holdAnswers(app);
      if (consumer !== undefined) app.connectMicroservice({ strategy: consumer.strategy });
    },
  };
}
