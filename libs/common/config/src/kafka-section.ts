/** Kafka settings: prefix, codecs, certificates and authentication. `messaging` turns them into bus options. */
import { z } from 'zod';
import { urlText } from './url-text.js';

const file = (doc: string) => z.string().min(1).optional().meta({ doc });
const SASL_MECHANISMS = ['plain', 'scram-sha-256', 'scram-sha-512', 'oauthbearer'] as const;
const lowerCase = (value: unknown): unknown => (typeof value === 'string' ? value.toLowerCase() : value);

const fields = z.strictObject({
  prefix: z
    .string()
    .regex(/^[A-Za-z0-9._-]{0,100}$/, 'must be at most 100 letters, digits, ".", "_" or "-"')
    .default('')
    .meta({
      doc: 'Prefix of every topic and consumer group, such as `acme.`, so that several clusters can share one Kafka. Must be the same for all services of a cluster.',
      range: 'at most 100 characters',
    }),
  owner: z
    .string()
    .regex(/^[A-Za-z0-9._-]{1,100}$/, 'must be 1 to 100 letters, digits, ".", "_" or "-"')
    .optional()
    .meta({
      doc: 'Id under which this cluster [owns its topics](../operating/kafka.md#several-clusters-on-one-kafka). Never give two clusters the same.',
      range: '1 to 100 characters',
      defaultDoc: 'the id of the first group of coordinators; without coordinators, `gateways.<cluster.name>`',
    }),
  compression: z
    .preprocess(lowerCase, z.enum(['none', 'gzip', 'snappy', 'lz4', 'zstd']))
    .prefault('none')
    .meta({
      doc: 'Compression of the records that this service writes. It reads all codecs.',
      range: 'none, gzip, snappy, lz4, zstd',
    }),
  replicationFactor: z.int().min(1).max(32).optional().meta({
    doc: 'Replication factor of the topics that Muster creates.',
    unit: 'count',
    range: '1 to 32',
    raising: 'More brokers may be lost before records are; writing takes longer.',
    defaultDoc: '3 where there are three brokers, else the default of the brokers',
  }),
  tls: z.boolean().optional().meta({
    doc: 'Whether connections are encrypted.',
    defaultDoc: 'true with a log-in, or when one of the files below is set',
  }),
  tlsCaFile: file(
    'PEM file of the CA certificates to trust for brokers; by default those of Node. Changes to this and the next two files apply from the next connection.',
  ),
  tlsCertFile: file('PEM file of the client certificate, for brokers that require one.'),
  tlsKeyFile: file('PEM file of the unencrypted key of the client certificate.'),
  saslMechanism: z
    .preprocess(lowerCase, z.enum(SASL_MECHANISMS))
    .optional()
    .meta({
      doc: 'SASL mechanism with which the service logs in.',
      range: SASL_MECHANISMS.join(', '),
      defaultDoc: '`plain` when there is a `kafka.username`, else no log-in',
      env: 'KAFKA_SASL_MECHANISM',
    }),
  username: z
    .string()
    .min(1)
    .optional()
    .meta({ doc: 'Name to log in with; with `kafka.tokenUrl` the client id.', env: 'KAFKA_SASL_USERNAME' }),
  password: z
    .string()
    .min(1)
    .optional()
    .meta({ doc: 'Password to log in with; with `kafka.tokenUrl` the client secret.', env: 'KAFKA_SASL_PASSWORD' }),
  passwordFile: file('File that holds the password instead, read at every log-in.'),
  tokenFile: file(
    'For `oauthbearer`: file that contains the token, read at every log-in. Another program must renew it.',
  ),
  tokenUrl: urlText()
    .check(z.url({ protocol: /^https?$/, error: 'must be an http:// or https:// URL' }))
    .optional()
    .meta({ doc: 'For `oauthbearer`: token endpoint of the identity provider, called with the client id and secret.' }),
  tokenScope: z.string().min(1).optional().meta({ doc: 'For `kafka.tokenUrl`: the scope to ask for.' }),
  awsRegion: z
    .string()
    .regex(/^[a-z]{2,}(-[a-z]+)+-\d+$/, 'must be a region of AWS, such as "eu-west-1"')
    .optional()
    .meta({
      doc: 'Logs in to Amazon MSK in this region with IAM, over TLS. Needs the package `aws-msk-iam-sasl-signer-js`.',
    }),
});

type Fields = z.output<typeof fields>;
/** Reports a setting that conflicts with others. */
type Refuse = (name: keyof Fields, rule: string) => void;

export const kafka = fields.superRefine((given, context) => {
  const refuse: Refuse = (name, message) => context.addIssue({ code: 'custom', path: [name], message });
  checkFiles(given, refuse);
  if (given.password !== undefined && given.passwordFile !== undefined)
    refuse('passwordFile', 'must be left out when kafka.password is set, or the other way round');
  if (given.awsRegion !== undefined) checkIam(given, refuse);
  else if (given.saslMechanism === 'oauthbearer') checkTokens(given, refuse);
  else checkPassword(given, refuse);
});

function checkFiles({ tls, tlsCaFile, tlsCertFile, tlsKeyFile }: Fields, refuse: Refuse): void {
  if (tls === false && (tlsCaFile ?? tlsCertFile ?? tlsKeyFile) !== undefined)
    refuse('tls', 'must be true, or left out, when files for TLS are named');
  if (tlsCertFile !== undefined && tlsKeyFile === undefined)
    refuse('tlsKeyFile', 'must name the key of kafka.tlsCertFile');
  if (tlsKeyFile !== undefined && tlsCertFile === undefined)
    refuse('tlsCertFile', 'must name the certificate of kafka.tlsKeyFile');
}

const hasPassword = ({ password, passwordFile }: Fields): boolean => (password ?? passwordFile) !== undefined;

function checkIam(given: Fields, refuse: Refuse): void {
  const { saslMechanism = 'oauthbearer', username, tokenFile, tokenUrl } = given;
  if (saslMechanism !== 'oauthbearer' || hasPassword(given) || (username ?? tokenFile ?? tokenUrl) !== undefined)
    refuse('awsRegion', 'is a log-in of its own: leave out the other mechanism, name, password or token');
  if (given.tls === false) refuse('tls', 'must be true, or left out, with kafka.awsRegion');
}

function checkTokens(given: Fields, refuse: Refuse): void {
  if ((given.tokenFile === undefined) === (given.tokenUrl === undefined))
    refuse('saslMechanism', 'needs either kafka.tokenFile or kafka.tokenUrl');
  if (given.tokenUrl !== undefined && (given.username === undefined || !hasPassword(given)))
    refuse('tokenUrl', 'needs kafka.username and kafka.password (or kafka.passwordFile): id and secret of the client');
}

function checkPassword(given: Fields, refuse: Refuse): void {
  const { saslMechanism, username } = given;
  if ((given.tokenFile ?? given.tokenUrl) !== undefined)
    refuse('saslMechanism', 'must be "oauthbearer" when kafka.tokenFile or kafka.tokenUrl is set');
  else if (username !== undefined && !hasPassword(given))
    refuse('password', 'must be set (or kafka.passwordFile) for kafka.username');
  else if (username === undefined && (saslMechanism !== undefined || hasPassword(given)))
    refuse('username', 'must be set to log in with a password');
}
