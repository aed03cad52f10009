/** Answers 405 with an `Allow` header when a known path is requested with the wrong method. */
import { pathOf } from '@muster/base';
import type { NestFastifyApplication } from '@nestjs/platform-fastify';
import { AppError } from './app-error.js';
import { SELF_PATHS } from './self-answers.js';

interface KnownPath {
  readonly form: RegExp;
  readonly methods: Set<string>;
}

/** To be called before there are routes. */
export function nameOtherMethods(app: NestFastifyApplication): void {
  const known = new Map<string, KnownPath>();
  const learn = (route: string, methods: readonly string[]): void => {
    const path = known.get(route) ?? { form: formOf(route), methods: new Set<string>() };
    methods.forEach((method) => path.methods.add(method));
    known.set(route, path);
  };
  for (const path of SELF_PATHS) learn(path, ['GET', 'HEAD']);
  const server = app.getHttpAdapter().getInstance();
  server.addHook('onRoute', ({ url, method }) => learn(url, [method].flat()));
  server.addHook('onRequest', (request, reply, done) => {
    if (!request.is404) return done();
    const path = pathOf(request.url);
    const allowed = new Set([...known.values()].flatMap(({ form, methods }) => (form.test(path) ? [...methods] : [])));
    if (allowed.size === 0 || allowed.has(request.method)) return done();
    const names = [...allowed].toSorted().join(', ');
    void reply.header('Allow', names);
    done(
      new AppError('METHOD_NOT_ALLOWED', `${request.method} is not possible here, only ${names}`, { statusCode: 405 }),
    );
  });
}

/** A route of Fastify: `:name` stands for one segment, `*` for all that follows. */
const formOf = (route: string): RegExp =>
  new RegExp(
    `^${route
      .replaceAll(/[.+?^${}()|[\]\\]/g, String.raw`\$&`)
      .replaceAll(/:[^/]+/g, '[^/]+')
      .replaceAll('*', '.*')}$`,
  );
