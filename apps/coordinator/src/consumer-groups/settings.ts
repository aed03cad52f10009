/** The section `groups`: which Kafkas the leader asks about their consumer groups. */
import { sections } from '@muster/config';
import { z } from 'zod';

const ADDRESS = /^([^\s:/@]+|\[[0-9a-fA-F:]+\]):\d{1,5}$/;

const brokers = z.preprocess(
  (value) =>
    typeof value === 'string'
      ? value
          .trim()
          .replace(/^kafka:\/\//, '')
          .split(/\s*,\s*/)
      : value,
  z.array(z.string().regex(ADDRESS, 'must be host:port')).min(1),
);

const oneKafka = z.preprocess(
  (value) => (typeof value === 'string' || Array.isArray(value) ? { brokers: value } : value),
  sections.kafka.safeExtend({ brokers, removeCrashed: z.boolean().optional() }),
);

/** `a:9092,b:9092`, or `main=a:9092,b:9092,edge=c:9092`: a comma separates both brokers and clusters. */
function byName(value: unknown): unknown {
  if (Array.isArray(value) || 'brokers' in Object(value)) return { default: value };
  if (typeof value !== 'string') return value;
  const entries = value.split(/,(?=[^,=]+=)/).map((entry) => /^(?:([^=]*)=)?(.*)$/s.exec(entry) ?? []);
  return Object.fromEntries(entries.map(([, name = 'default', addresses]) => [name.trim(), addresses]));
}

export const groups = z
  .strictObject({
    kafka: z
      .preprocess(byName, z.record(z.string().min(1).max(64), oneKafka))
      .prefault({})
      .meta({
        doc: 'Kafkas whose consumer groups the leading coordinator watches: `a:9092,b:9092`, or several by name, `main=a:9092,edge=c:9092`. In a file each may have `brokers` and the TLS and log-in settings of the section `kafka`; none is inherited from there without `groups.shareLogIn`. See docs/guides/stuck-consumers.md.',
        defaultDoc: 'none',
      }),
    shareLogIn: z.boolean().default(false).meta({
      doc: 'Whether every Kafka in `groups.kafka` is reached with the TLS and log-in settings of the section `kafka`, instead of its own.',
    }),
    removeCrashed: z.boolean().default(false).meta({
      doc: 'Whether the leader removes a crashed member from its consumer groups in `groups.kafka`, so that its partitions move at once. Needs the right `Read` on these groups. In a file, each Kafka may have its own `removeCrashed`.',
    }),
  })
  .refine(({ kafka, removeCrashed }) => !removeCrashed || Object.keys(kafka).length > 0, {
    path: ['removeCrashed'],
    error: 'needs groups.kafka: the brokers from whose groups members are removed',
  });

export type GroupsSettings = z.output<typeof groups>;
