/** Declares a backend of OpenTelemetry, and what becomes of one attempt to send it an export. */
import type { ClientTlsOptions } from '@muster/net';
import type { OtlpExport } from '../otlp-export.js';

/** Where one signal goes. It has both addresses, because only an export shows which protocol the program speaks. */
export interface Backend {
  /** The whole URL for OTLP over HTTP. */
  readonly httpUrl: string;
  /** The scheme, host and port for gRPC. With `https`, the connection uses TLS. */
  readonly grpcOrigin: string;
  readonly tls: ClientTlsOptions;
}

/** A reason never quotes the backend's answer, which may repeat the data of the export. */
export type Attempt =
  | { readonly outcome: 'taken'; readonly rejectedCount?: number }
  | { readonly outcome: 'refused'; readonly reason: string }
  | { readonly outcome: 'repeat'; readonly reason: string; readonly afterMs?: number | undefined };

export interface Sender {
  /** May reject if no answer came, which the protocol allows to repeat. */
  send(sent: OtlpExport): Promise<Attempt>;
  /** Ends the attempts that are under way, and closes the connections. */
  close(): void;
}

/** This is three times an exporter's default, because repeating an export to a backend that is only slow duplicates it. */
export const ANSWER_MS_MAX = 30_000;
