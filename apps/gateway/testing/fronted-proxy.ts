/** The proxy behind a real front that speaks HTTP/2, with an application that says what it has got. */
import type { MemberStatusView } from '@muster/contracts';
import { HttpFront } from '@muster/service-host';
import type { Route } from '../src/routes/route.js';
import { type Behind, ProxyUnderTest } from './proxy-under-test.js';

export interface FrontedProxy {
  readonly port: number;
  readonly front: HttpFront;
  readonly tested: ProxyUnderTest;
  close(): Promise<void>;
}

export interface Fronted extends Behind {
  readonly routes: readonly Route[];
  readonly limits?: Parameters<typeof ProxyUnderTest.start>[1];
  readonly streamsMax?: number;
}

export async function startFronted(members: readonly MemberStatusView[], options: Fronted): Promise<FrontedProxy> {
  const tested = await ProxyUnderTest.start(members, options.limits, options);
  const { proxy } = tested;
  const front = new HttpFront(0, null, undefined, { streamsMax: options.streamsMax ?? 1024 });
  front.offerRaw(proxy.handle.bind(proxy), undefined, proxy.takes.bind(proxy));
  front.attach(({ httpVersion, headers, socket }, response) =>
    response.end(JSON.stringify({ httpVersion, headers, address: socket.remoteAddress })),
  );
  front.openApplication();
  const port = await front.listen('127.0.0.1', 0);
  return { port, front, tested, close: () => front.close().then(() => tested.close()) };
}
