/** Kafka-specific bus options. The embedded bus ignores them. */

export const COMPRESSIONS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'] as const;
export type Compression = (typeof COMPRESSIONS)[number];

export interface KafkaOptions {
  /**
   * Put before the name of every topic and every group, so that several clusters share one Kafka and never meet.
   * Letters, digits, `.`, `_`, `-`. Default none.
   */
  readonly prefix?: string | undefined;
  /** Compression of written records; all codecs can be read. Default `none`. */
  readonly compression?: Compression | undefined;
  /**
   * Copies of each topic that is created. Count, >= 1. Default: 3 where there are three brokers or more, else what the
   * brokers are set to.
   */
  readonly replicationFactor?: number | undefined;
  /** Encrypts connections. A change in the files is noticed at the next connection. Default: true with `sasl`. */
  readonly tls?: boolean | KafkaTlsFiles | undefined;
  /** SASL authentication. Default: none, apart from any client certificate. */
  readonly sasl?: KafkaSasl | undefined;
}

/** Names of PEM files. */
export interface KafkaTlsFiles {
  /** Authorities that may have signed the certificates of the brokers. Default: those that Node knows. */
  readonly caFile?: string | undefined;
  /** Our own certificate and its key, for brokers that ask for one. */
  readonly certFile?: string | undefined;
  readonly keyFile?: string | undefined;
}

export type KafkaSasl =
  | {
      readonly mechanism: 'plain' | 'scram-sha-256' | 'scram-sha-512';
      readonly username: string;
      /** A function is called at every log-in. */
      readonly password: string | (() => string);
    }
  | {
      readonly mechanism: 'oauthbearer';
      /** Called at every log-in, so it should cache a token while it is valid. */
      readonly token: () => string | Promise<string>;
    };
