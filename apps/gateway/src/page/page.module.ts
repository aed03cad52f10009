/** The web page. A browser that opens `/` is led to it; programs get JSON there. */
import { fileURLToPath } from 'node:url';
import { Module, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import { PageFiles } from './page-files.js';
import { PageController, toPage } from './page.controller.js';

/** The same relative path works from the sources and from the build. */
const BUILT = fileURLToPath(new URL('../../../dashboard/dist/web/', import.meta.url));

@Module({
  controllers: [PageController],
  providers: [{ provide: PageFiles, useFactory: () => new PageFiles(BUILT) }],
})
export class PageModule implements OnModuleInit {
  constructor(
    private readonly http: HttpAdapterHost<FastifyAdapter>,
    private readonly files: PageFiles,
  ) {}

  /** Every service already has a route for `/`, so a hook intercepts the request. */
  onModuleInit(): void {
    this.http.httpAdapter.getInstance().addHook('onRequest', async ({ url, method, headers }, reply) => {
      if (url !== '/' || (method !== 'GET' && method !== 'HEAD')) return undefined;
      void reply.header('vary', 'Accept');
      const isBrowser = headers.accept?.includes('text/html') === true;
      return isBrowser && this.files.document('') !== null ? toPage(headers, reply) : undefined;
    });
  }
}
