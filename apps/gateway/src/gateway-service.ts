/** The gateway as a service that `runService` or a test can start. */
import { holdNodeId } from '@muster/agent';
import { Access, anonymousCheck, type ServiceDefinition } from '@muster/service-host';
import { refuseGatewayLockOut } from './backend/open-access.js';
import { backendPlace } from './backend-place.js';
import { type GatewayConfig, gatewaySchema } from './config.js';
import { DataPath } from './data-path/data-path.js';
import { describeApi } from './describe-api.js';
import { gatewayGate } from './gateway-gate.js';
import { GatewayModule } from './gateway.module.js';
import { http2Of } from './proxy/proxy-settings.js';
import { isSheddable } from './sheddable.js';
import { SignIn } from './sign-in/sign-in.js';

export const gatewayService = (
  env: Readonly<Record<string, string | undefined>>,
): ServiceDefinition<GatewayConfig> => ({
  env,
  service: 'gateway',
  schema: gatewaySchema,
  holdNodeId,
  build: (config) => {
    if (backendPlace(config) !== null) refuseGatewayLockOut(config);
    return GatewayModule.forRoot(config);
  },
  http2: http2Of,
  front: (app) => app.get(DataPath).handlers(),
  gate: (app, config, { service, logger }) => {
    const { callers, hasUsers, provider } = app.get(SignIn).options;
    return gatewayGate({
      access: app.get(Access),
      callers,
      exceptions: config.access,
      whyNotAnonymous: anonymousCheck(config, service, logger),
      hasSignIn: () => provider !== null || hasUsers(),
      takesLanes: backendPlace(config) !== null,
    });
  },
  isSheddable,
  describeApi,
});
