/** Collects the rules of a service's routes as they are added, and gives each route its body limit. */
import { NotFoundException } from '@nestjs/common';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { METRICS_PATH, SELF_PATHS } from '../self-answers.js';
import type { Gate } from './gate.js';
import { isRead, ruleIn, type StatedRoute } from './route-rule.js';

export class StatedRoutes {
  readonly all: StatedRoute[] = SELF_PATHS.flatMap((path) =>
    ['GET', 'HEAD'].map((method): StatedRoute => ({
      method,
      path,
      allow: path === METRICS_PATH ? 'scraper' : 'anyone',
      bodyBytesMax: 0,
    })),
  );
  private readonly unstated: string[] = [];

  /** Must be created before any route is added. */
  constructor(app: NestFastifyApplication, config: unknown) {
    const server = app.getHttpAdapter().getInstance();
    server.addHook('onRoute', (route) => {
      const { allow, bodyBytesMax: limit = 0 } = ruleIn(route.config) ?? {};
      const bodyBytesMax = typeof limit === 'function' ? limit(config as never) : limit;
      if (bodyBytesMax > 0) route.bodyLimit = bodyBytesMax;
      for (const method of [route.method].flat()) {
        if (allow === undefined) this.unstated.push(`${method} ${route.url} states no access rule`);
        else if (bodyBytesMax <= 0 && !isRead(method))
          this.unstated.push(`${method} ${route.url} states no body limit`);
        else this.all.push({ method, path: route.url, allow, bodyBytesMax });
      }
    });
    // Fastify would read and parse the body of a request for which it has no route.
    server.addHook('preParsing', ({ is404, method, url }, _reply, payload, done) =>
      done(is404 && !isRead(method) ? new NotFoundException(`Cannot ${method} ${url}`) : null, payload),
    );
  }

  /**
   * Throws unless every route has a rule that something enforces. A service with neither gate nor closed route is
   * left alone. `hasOutside`: the service answers requests in front of Fastify.
   */
  complete(gate: Gate | undefined, hasOutside: boolean): void {
    const outside = gate?.outside ?? [];
    const problems =
      gate === undefined
        ? this.all.flatMap(({ method, path, allow }) =>
            allow === 'anyone' || path === METRICS_PATH
              ? []
              : [`${method} ${path} is for '${allow}', and the service has no gate`],
          )
        : [
            ...this.unstated,
            ...(hasOutside && outside.length === 0 ? ['the gate names no route of the raw or upgrade handler'] : []),
            ...outside.flatMap(({ method, path, bodyBytesMax }) =>
              isRead(method) || bodyBytesMax > 0 ? [] : [`${method} ${path} states no body limit`],
            ),
          ];
    if (problems.length > 0)
      throw new Error(`${problems.join('; ')}: see "Routes" in the README of @muster/service-host`);
    this.all.push(...outside);
  }
}
