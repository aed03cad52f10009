/** The coordinator as a service that `runService` or a test can start. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Agent } from '@muster/agent';
import { Lanes } from '@muster/lane-server';
import { MESSAGE_BUS } from '@muster/messaging';
import { Access, AGENT_LANE, refuseLockOut, type ServiceDefinition, tokenGate } from '@muster/service-host';
import type { MicroserviceOptions } from '@nestjs/microservices';
import { AppModule } from './app.module.js';
import { heartbeatStrategy } from './beats/bus-reading.js';
import { type CoordinatorConfig, coordinatorSchema } from './config.js';
import type { OutsideParts } from './connections/connections.module.js';
import { Operators } from './raft/operators.js';
import { keepRawBodies } from './raft/raw-bodies.js';
import { isSheddable } from './sheddable.js';

/** Tests can pass their own bus, and an `onFailed` that does not end the process. */
export const coordinatorService = (
  env: Readonly<Record<string, string | undefined>>,
  outside: Partial<OutsideParts> = {},
): ServiceDefinition<CoordinatorConfig> => ({
  env,
  service: 'coordinator',
  schema: coordinatorSchema,
  build: (config, { nodeId }) => {
    const folder = join(config.node.dataDir, nodeId);
    refuseLockOut(config, { modeFile: join(folder, 'access'), hasRun: existsSync(join(folder, 'raft.sqlite')) });
    return AppModule.forRoot(outside);
  },
  gate: (app, config, host) => ({ ...tokenGate(app.get(Access), config, host), outside: [AGENT_LANE] }),
  configure: (app, { coordinator: { stateBytesMax, beatPartitions }, heartbeat }, host) => {
    const operators = app.get(Operators);
    keepRawBodies(app, { stateBytesMax, mayRestore: (headers) => operators.check({ headers }) });
    const beats = { partitionCount: beatPartitions, intervalMs: heartbeat.intervalMs };
    app.connectMicroservice<MicroserviceOptions>({
      strategy: heartbeatStrategy(app.get(MESSAGE_BUS), app.get(Agent), beats, host),
    });
  },
  // Direct lanes are upgrades on the port of the service.
  front: (app) => {
    const lanes = app.get(Lanes);
    return { upgrade: (request, stream, head) => lanes.upgrade(request, stream, head) };
  },
  isSheddable,
  describeApi: (document) => {
    const clusterSecret = { type: 'http', scheme: 'bearer', description: 'cluster.secret' };
    document.components = { securitySchemes: { clusterSecret } };
  },
});
