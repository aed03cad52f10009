/** Settings of the syslog port. */
import { isIP } from 'node:net';
import { z } from 'zod';

export const syslog = z.strictObject({
  port: z.int().min(0).max(65_535).default(0).meta({
    doc: 'UDP and TCP port for [syslog](../guides/log-intake.md#syslog), such as 5514. 0 turns it off.',
    range: '0 to 65535',
  }),
  host: z
    .string()
    .refine((host) => isIP(host) !== 0, 'must be an IP address, such as 0.0.0.0')
    .default('127.0.0.1')
    .meta({ doc: 'IP address on which syslog is received. Syslog has no authentication: use a trusted network.' }),
  connectionsMax: z.int().min(1).max(100_000).default(256).meta({
    doc: 'Maximum number of TCP connections; a further one replaces one that was silent for a minute, or is closed.',
    unit: 'count',
    range: '1 to 100000',
    raising: 'More memory while the bus is away.',
  }),
  queueMax: z.int().min(1).max(100_000).default(10_000).meta({
    doc: 'Maximum number of messages that wait for the bus. Beyond it TCP senders wait, and UDP messages are dropped.',
    unit: 'count',
    range: '1 to 100000',
    raising: 'Longer stalls of the bus are bridged; more is lost if the process is killed.',
  }),
});
