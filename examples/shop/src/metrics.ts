/** `/metrics` for Prometheus, as most applications have it. Muster does not read it. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { collectDefaultMetrics, Histogram, register } from 'prom-client';

export function metrics(version: string) {
  register.setDefaultLabels({ version });
  collectDefaultMetrics();
  const durations = new Histogram({
    name: 'http_request_duration_seconds',
    help: 'Time until a request is answered or its caller gives up',
    labelNames: ['method', 'route', 'status'],
  });
  return async (
    request: IncomingMessage & { route?: { path: string } },
    response: ServerResponse,
    next: () => void,
  ) => {
    if (request.url === '/metrics')
      return response.setHeader('content-type', register.contentType).end(await register.metrics());
    const end = durations.startTimer({ method: request.method });
    response.once('close', () => end({ route: request.route?.path ?? '', status: response.statusCode }));
    return next();
  };
}
