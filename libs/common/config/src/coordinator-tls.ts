/** How one of Muster's services calls the coordinators. */
import { type ClientTlsOptions, pinOf } from '@muster/net';

export interface CoordinatorTlsSettings {
  readonly tls?: ClientTlsOptions | undefined;
  readonly cluster?: { readonly pin?: string | undefined };
}

/** The pin is for coordinators only, because other members have no certificate of their authority. */
export const coordinatorTls = ({ tls, cluster }: CoordinatorTlsSettings, token?: string): ClientTlsOptions => ({
  ...tls,
  pin: cluster?.pin ?? pinOf(token) ?? undefined,
});
