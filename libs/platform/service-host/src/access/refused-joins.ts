/** Finds the attempts to join among the requests that the routes of a service refuse. Direct lanes count their own. */
import { jsonIn } from '@muster/base';
import { LANE_PATH } from '@muster/contracts';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import type { Gate } from './gate.js';
import { asksForLane, type JoinRefusals } from './join-refusals.js';
import { ruleIn } from './route-rule.js';

export function countRefusedJoins(app: NestFastifyApplication, gate: Gate, refusals: JoinRefusals): void {
  const server = app.getHttpAdapter().getInstance();
  // An agent to which a gateway does not name the coordinators asks that gateway for a lane instead. The refused read
  // itself is not counted, because browsers and scanners make it too.
  server.addHook('onRequest', async ({ raw: request }) => {
    if (!asksForLane(request)) return;
    const admission = await gate.admit({ allow: 'reader-or-agent', path: LANE_PATH, request, isRecheck: false });
    if (admission?.refusal) refusals.noteRequest(admission.refusal.code, request);
  });
  // The response is read, because a handler may refuse what the gate has admitted, such as a token for another service.
  server.addHook('onSend', ({ raw, routeOptions }, { statusCode }, payload, done) => {
    if ((statusCode === 401 || statusCode === 403) && ruleIn(routeOptions.config)?.allow === 'agent') {
      const body = typeof payload === 'string' ? (jsonIn(payload) as { readonly code?: unknown } | null) : null;
      refusals.noteRequest(String(body?.code), raw);
    }
    done();
  });
}
