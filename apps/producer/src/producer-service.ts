/** The producer's service definition: settings, modules, limits. Used by `main` and by in-process tests. */
import { holdNodeId } from '@muster/agent';
import { dataGate, type ServiceDefinition } from '@muster/service-host';
import { type ProducerConfig, producerSchema } from './config.js';
import { receiveBodies } from './intake/received-body.js';
import { ProducerModule } from './producer.module.js';

export const producerService = (
  env: Readonly<Record<string, string | undefined>>,
): ServiceDefinition<ProducerConfig> => ({
  env,
  service: 'producer',
  schema: producerSchema,
  holdNodeId,
  build: (config, host) => ProducerModule.forRoot(config, host),
  gate: (_app, config, host) => dataGate(config, host),
  configure: (app, config) => receiveBodies(app, config.producer.bodyBytesMax),
});
