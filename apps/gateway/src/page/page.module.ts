/** The web page. A browser that opens `/` is led to it; programs get JSON there. */
import { fileURLToPath } from 'node:url';
import { SERVICE_CONFIG } from '@muster/service-host';
import { Inject, Module, type OnModuleInit } from '@nestjs/common';
import { HttpAdapterHost } from '@nestjs/core';
import type { FastifyAdapter } from '@nestjs/platform-fastify';
import type { GatewayConfig } from '../config.js';
import { PageFiles } from './page-files.js';
import { PageController, toPage } from './page.controller.js';
import { httpsAddressFor } from './to-https.js';

/** The same relative path works from the sources and from the build. */
const BUILT = fileURLToPath(new URL('../../../dashboard/dist/web/', import.meta.url));
/** The routes that show a form for a password: the page has one of its own. */
const WITH_A_FORM: readonly unknown[] = ['/ui/*', '/login'];

@Module({
  controllers: [PageController],
  providers: [{ provide: PageFiles, useFactory: () => new PageFiles(BUILT) }],
})
export class PageModule implements OnModuleInit {
  constructor(
    private readonly http: HttpAdapterHost<FastifyAdapter>,
    private readonly files: PageFiles,
    @Inject(SERVICE_CONFIG) private readonly config: GatewayConfig,
  ) {}

  onModuleInit(): void {
    const { redirectBrowsers, certFile } = this.config.tls;
    if (redirectBrowsers === true && certFile !== undefined) this.leadToHttps();
    this.leadToPage();
  }

  /** The redirect is temporary, so that a browser does not remember it for a later program on this port. */
  private leadToHttps(): void {
    this.http.httpAdapter.getInstance().addHook('onRequest', async ({ raw, method, routeOptions }, reply) => {
      const secure = method === 'GET' && WITH_A_FORM.includes(routeOptions.url) ? httpsAddressFor(raw) : null;
      return secure === null ? undefined : reply.redirect(secure, 307);
    });
  }

  /** Every service already has a route for `/`, so a hook intercepts the request. */
  private leadToPage(): void {
    this.http.httpAdapter.getInstance().addHook('onRequest', async ({ url, method, headers }, reply) => {
      if (url !== '/' || (method !== 'GET' && method !== 'HEAD')) return undefined;
      void reply.header('vary', 'Accept');
      const isBrowser = headers.accept?.includes('text/html') === true;
      return isBrowser && this.files.document('') !== null ? toPage(headers, reply) : undefined;
    });
  }
}
