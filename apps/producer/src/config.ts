/** Every setting of the producer: what is accepted, what is the default, what it does. */
import { httpSection, sections } from '@muster/config';
import { z } from 'zod';
import { RECORD_MODES } from './follow/line-joiner.js';
import { encodingOf } from './reader/encoding.js';
import { syslog } from './syslog/settings.js';

export const PRODUCER_PORT_DEFAULT = 8082;

const isEncoding = (label: string): boolean => label === 'auto' || encodingOf(label) !== null;

const producer = z.strictObject({
  ratePerSecond: z.number().min(0).max(100_000).default(0).meta({
    doc: 'Sample log records generated per second. `npm start` and compose set it to 5.',
    unit: 'records/s',
    range: '0 to 100000',
    raising: 'More load on bus and database.',
  }),
  inFlightMax: z.int().min(1).max(1_000_000).default(20_000).meta({
    doc: 'Maximum number of records that await acknowledgement by the bus; further requests get 503.',
    unit: 'count',
    range: '1 to 1000000',
    raising: 'Longer stalls of the bus are bridged; more memory.',
  }),
  bodyBytesMax: z.int().min(1024).max(67_108_864).default(20_971_520).meta({
    doc: 'Largest body of `POST /logs` and `POST /v1/logs`, before and after decompression.',
    unit: 'bytes',
    range: '1024 to 67108864',
    raising: 'More memory per request.',
  }),
  file: z.string().min(1).optional().meta({
    doc: 'A file to follow: its lines become log records, through rotation and restarts. Also `--file`.',
    defaultDoc: 'none',
  }),
  fileService: z
    .string()
    .regex(/^[a-z][a-z0-9-]{0,62}$/, 'must be 1-63 lower-case letters, digits or "-", starting with a letter')
    .default('files')
    .meta({ doc: 'Service name for lines that contain none.' }),
  filePollMs: z.int().min(10).max(60_000).default(250).meta({
    doc: 'Polling interval for the followed file while it does not grow.',
    unit: 'ms',
    range: '10 to 60000',
    raising: 'Less work; lines arrive later.',
  }),
  fileLineBytesMax: z.int().min(256).max(1_048_576).default(65_536).meta({
    doc: 'Maximum length of a line in the followed file; a longer one is cut and marked `truncated`.',
    unit: 'bytes',
    range: '256 to 1048576',
    raising: 'More memory.',
  }),
  fileEncoding: z
    .string()
    .refine(isEncoding, 'must be auto or the name of an encoding, such as utf-8, windows-1251 or shift_jis')
    .default('auto')
    .meta({
      doc: 'Encoding of the followed file. `auto` is UTF-8. A byte order mark overrules it.',
    }),
  fileRecords: z.enum(RECORD_MODES).default('traces').meta({
    doc: 'What is one record of the followed file. `lines`: each line. `traces`: also a line with the stack trace that follows it, and indented JSON. `timed`: also all lines up to the next one that begins with a time.',
  }),
  fileRotatedQuietMs: z.int().min(0).max(600_000).default(2000).meta({
    doc: 'How long a renamed file must be quiet before the one that replaced it is read.',
    unit: 'ms',
    range: '0 to 600000',
    raising: 'Writers that are slow to change over lose nothing; new lines wait longer after a rotation.',
  }),
});

export const producerSchema = z.strictObject({
  access: sections.access,
  cluster: sections.cluster,
  node: sections.node,
  bus: sections.bus,
  kafka: sections.kafka,
  http: httpSection(PRODUCER_PORT_DEFAULT),
  heartbeat: sections.heartbeat,
  gossip: sections.gossip,
  tls: sections.tls,
  log: sections.log,
  producer,
  syslog,
});
export type ProducerConfig = z.output<typeof producerSchema>;
