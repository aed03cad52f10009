/** Sessions in a Nest application, on Express or Fastify: `SessionsModule.forRoot(…)`, then `@CurrentSession()`. */
import { openStore, type SharedStore } from '@muster/shared-store';
import {
  createParamDecorator,
  type DynamicModule,
  type ExecutionContext,
  Inject,
  type MiddlewareConsumer,
  Module,
  type NestModule,
  type OnApplicationShutdown,
  type OnModuleInit,
} from '@nestjs/common';
import { COOKIE_NAME, sessionMiddleware, sessionOf } from '../http/middleware.js';
import type { RequestSession } from '../http/request-session.js';
import { Sessions, type SessionsOptions } from '../sessions.js';

export interface SessionsModuleOptions extends Omit<SessionsOptions, 'store'> {
  /** `redis://…`, `sqlite:FILE` or `file:FOLDER`. */
  readonly url: string;
  /** Default `session`. */
  readonly cookie?: string;
}

const OPTIONS = Symbol('SESSIONS_OPTIONS');
const STORE = Symbol('SESSIONS_STORE');

/** Parameter of a handler: the session of its request. */
export const CurrentSession = createParamDecorator((_: unknown, context: ExecutionContext): RequestSession =>
  sessionOf(context.switchToHttp().getRequest<object>()),
);

@Module({})
export class SessionsModule implements NestModule, OnModuleInit, OnApplicationShutdown {
  constructor(
    @Inject(Sessions) private readonly sessions: Sessions,
    @Inject(OPTIONS) private readonly options: SessionsModuleOptions,
    @Inject(STORE) private readonly store: SharedStore,
  ) {}

  static forRoot(options: SessionsModuleOptions): DynamicModule {
    return SessionsModule.forRootAsync({ useFactory: () => options });
  }

  static forRootAsync({
    useFactory,
    inject = [],
    imports = [],
  }: {
    readonly useFactory: (...parts: never[]) => SessionsModuleOptions | Promise<SessionsModuleOptions>;
    readonly inject?: NonNullable<Parameters<typeof Inject>[0]>[];
    readonly imports?: NonNullable<DynamicModule['imports']>;
  }): DynamicModule {
    return {
      module: SessionsModule,
      global: true,
      imports,
      providers: [
        { provide: OPTIONS, useFactory, inject: inject as never[] },
        {
          provide: STORE,
          useFactory: ({ url }: SessionsModuleOptions) => openStore({ url, namespace: 'sessions' }),
          inject: [OPTIONS],
        },
        {
          provide: Sessions,
          useFactory: (store: SharedStore, options: SessionsModuleOptions) => new Sessions({ ...options, store }),
          inject: [STORE, OPTIONS],
        },
      ],
      exports: [Sessions],
    };
  }

  configure(consumer: MiddlewareConsumer): void {
    consumer.apply(sessionMiddleware(this.sessions, this.options.cookie ?? COOKIE_NAME)).forRoutes('{*path}');
  }

  /** An unavailable store does not prevent the start. */
  async onModuleInit(): Promise<void> {
    await this.sessions.start();
  }

  async onApplicationShutdown(): Promise<void> {
    await this.sessions.close();
    await this.store.close();
  }
}
