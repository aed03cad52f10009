/** Gossip between members: where it listens, whom it joins, and the keys that encrypt it. */
import { z } from 'zod';
import { ConfigError } from './config-error.js';
import { listedLines } from './listed-lines.js';
import { WatchedText } from './watched-text.js';

const KEY_RULE = 'must be 16, 24 or 32 bytes in base64, such as `openssl rand -base64 32` prints';
const HOST_AND_PORT = /^(?:\[[0-9a-fA-F:.]+\]|[A-Za-z0-9._-]+)(?::([1-9]\d{0,4}))?$/;

const isKey = (text: string): boolean =>
  /^[\w+/-]+=*$/.test(text) && [16, 24, 32].includes(Buffer.from(text, 'base64').length);

function isAddress(text: string): boolean {
  const match = HOST_AND_PORT.exec(text);
  return match !== null && Number(match[1] ?? 0) <= 65_535;
}

export const gossip = z.strictObject({
  enabled: z.boolean().optional().meta({
    doc: 'Whether this service takes part in [gossip](../concepts/gossip.md), by which gateways follow members while no coordinator can decide. Needs a key.',
    defaultDoc: 'true if a key or somebody to join is given',
  }),
  key: z.string().trim().refine(isKey, KEY_RULE).optional().meta({
    doc: 'Key that encrypts gossip, the same at all members: `openssl rand -base64 32`.',
    range: '16, 24 or 32 bytes in base64',
  }),
  keyFile: z.string().min(1).optional().meta({
    doc: 'File with keys instead, one per line or as a JSON list. The first one encrypts, all are accepted. Reloaded when it changes.',
  }),
  port: z.int().min(0).max(65_535).default(7946).meta({
    doc: 'Port for gossip on `http.host`, UDP and TCP; 0 takes any free one.',
    range: '0 to 65535',
  }),
  advertisePort: z.int().min(1).max(65_535).optional().meta({
    doc: 'Port at which others reach it, if NAT changes it.',
    range: '1 to 65535',
    defaultDoc: '`gossip.port`',
  }),
  join: z
    .array(z.string().refine(isAddress, 'must be a host or host:port without a scheme, such as 10.0.0.1:7946'))
    .max(32)
    .optional()
    .meta({
      doc: 'Members to join, at port 7946 unless another is given. One that answers is enough; a name stands for all its addresses.',
      range: 'at most 32',
      defaultDoc: 'the hosts of `cluster.coordinators` at `gossip.port`; none with `gossip.joinDir`',
    }),
  joinDir: z.string().min(1).optional().meta({
    doc: 'Folder in which members on one machine leave their addresses for each other, so that none needs a fixed port.',
  }),
  fanout: z.int().min(1).max(16).default(3).meta({
    doc: 'Number of members to which an update is sent in each round.',
    unit: 'count',
    range: '1 to 16, sensible 2 to 5',
    raising: 'News spreads in fewer rounds and costs more traffic.',
  }),
  flatMembersMax: z.int().min(32).max(20_000).default(500).meta({
    doc: 'Largest cluster in which every member gossips with all others. Larger ones gossip [within zones](../concepts/gossip.md#zones-and-relays), joined by relays. The same at all members.',
    unit: 'count',
    range: '32 to 20000',
    raising: 'News spreads slightly faster, and more traffic crosses zones.',
  }),
  packetBytesMax: z.int().min(1000).max(8900).default(1350).meta({
    doc: 'Largest UDP payload. Keep it 48 bytes below the MTU of the network.',
    unit: 'bytes',
    range: '1000 to 8900',
    raising: 'Many changes at once spread faster; packets above the MTU may be lost.',
  }),
});
export type GossipSettings = z.output<typeof gossip>;

export const isGossipOn = ({ enabled, key, keyFile, join, joinDir }: GossipSettings): boolean =>
  enabled ?? (key ?? keyFile ?? join ?? joinDir) !== undefined;

/** Returns a getter for the current keys. Throws a `ConfigError` without a key: gossip is always encrypted. */
export function gossipKeys(
  { key, keyFile }: GossipSettings,
  onFault: (reason: string) => void,
): () => readonly string[] {
  if (keyFile === undefined) {
    if (key !== undefined) return () => [key];
    throw new ConfigError([
      'gossip needs a key: give all members the same gossip.key (MUSTER_GOSSIP_KEY) or gossip.keyFile; `openssl rand -base64 32` makes one',
    ]);
  }
  try {
    const file = new WatchedText({ path: keyFile, read: keysIn, onFault });
    return () => file.value;
  } catch (error) {
    throw new ConfigError([`gossip.keyFile (MUSTER_GOSSIP_KEY_FILE) cannot be used: ${(error as Error).message}`]);
  }
}

/** Avoids `JSON.parse`, whose errors would quote the keys. */
function keysIn(file: string): readonly string[] {
  const keys = listedLines(file).flatMap(({ text }) => text.match(/[^\s[\]",]+/g) ?? []);
  if (keys.length === 0) throw new Error('it holds no key');
  const wrong = keys.findIndex((key) => !isKey(key));
  if (wrong >= 0) throw new Error(`key ${wrong + 1} ${KEY_RULE}`);
  return keys;
}
