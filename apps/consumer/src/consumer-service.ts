/** The consumer's service definition: settings, modules, subscription. Used by `main` and by in-process tests. */
import { holdNodeId } from '@muster/agent';
import { MessageBusStrategy } from '@muster/messaging';
import { dataGate, type ServiceDefinition } from '@muster/service-host';
import { type ConsumerConfig, consumerSchema } from './config.js';
import { ConsumerModule } from './consumer.module.js';
import { holdAnswers } from './query/held-answers.js';

export const consumerService = (
  env: Readonly<Record<string, string | undefined>>,
): ServiceDefinition<ConsumerConfig> => ({
  env,
  service: 'consumer',
  schema: consumerSchema,
  holdNodeId,
  build: (config, host) => ConsumerModule.forRoot(config, host),
  gate: (_app, config, host) => dataGate(config, host),
  configure: (app) => {
    holdAnswers(app);
    app.connectMicroservice({ strategy: app.get(MessageBusStrategy) });
  },
});
