/** The coordinator as a process. */
import 'reflect-metadata';
import { MESSAGE_BUS } from '@muster/messaging';
import { runService } from '@muster/service-host';
import { AppModule } from './app.module.js';
import { coordinatorSchema } from './config.js';

await runService({
  env: process.env,
  service: 'coordinator',
  schema: coordinatorSchema,
  build: (config, host) => AppModule.forRoot(config, host),
  describeApi: async (document) => {
    const { describeCoordinatorApi } = await import('./http/api/api-description.js');
    describeCoordinatorApi(document);
  },
  gate: (app, config) => AppModule.gateOf(app, config),
  configure: (app, config, host) => AppModule.listenTo(app, config, app.get(MESSAGE_BUS), host),
  upgradeHandler: (app) => AppModule.lanesOf(app),
});
