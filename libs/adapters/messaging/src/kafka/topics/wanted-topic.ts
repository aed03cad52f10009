/** The desired settings of a topic, how an existing one differs, and the commands to fix it. Pure. */
import type { TopicSpec } from '@muster/contracts';

/** `isOwn` is true for a topic-level setting, false for an inherited one. */
export interface TopicSetting {
  readonly value: string;
  readonly isOwn: boolean;
}

export interface ExistingTopic {
  readonly name: string;
  readonly partitionCount: number;
  /** The lowest replica count of any partition. */
  readonly replicaCount: number;
  /** Null when this process may not read them. */
  readonly settings: ReadonlyMap<string, TopicSetting> | null;
}

/** The brokers as far as topics depend on them. */
export interface BrokerFacts {
  /** Bootstrap addresses: `host:port,host:port`. */
  readonly addresses: string;
  readonly count: number;
  /** The configured replication factor. */
  readonly copies?: number | undefined;
}

/** With three replicas, acknowledged records still have two after the loss of one broker. */
const COPIES = { wanted: 3, inSyncMin: 2 } as const;

/** Replication factor for a new topic; -1 uses the brokers' default. */
export const copiesFor = ({ count, copies }: BrokerFacts): number =>
  copies ?? (count >= COPIES.wanted ? COPIES.wanted : -1);

/**
 * Replication factors to ask for, until Kafka takes one. It also places replicas on brokers that are down, which it does
 * not list. Some Kafka services dictate the factor, so their default comes last.
 */
export function copiesToTry({ count, copies }: BrokerFacts): readonly number[] {
  if (copies !== undefined) return [copies];
  return count === 2 ? [COPIES.wanted, 2, -1] : [COPIES.wanted, -1];
}

/** How many more replicas the brokers could hold for the topic. A configured factor is the operator's decision. */
export const replicasMissing = (replicaCount: number, { count, copies }: BrokerFacts): number =>
  Math.max(0, (copies ?? Math.min(COPIES.wanted, count)) - replicaCount);

/** The settings that do not depend on the brokers. */
export function essentialSettings(spec: TopicSpec): Readonly<Record<string, string>> {
  return {
    'cleanup.policy': spec.cleanup,
    ...(spec.retentionMs === null ? {} : { 'retention.ms': String(spec.retentionMs) }),
    // A sender whose clock is an hour ahead would be refused otherwise.
    'message.timestamp.type': 'LogAppendTime',
    'compression.type': 'producer',
  };
}

export const settingsFor = (spec: TopicSpec, copies: number): Readonly<Record<string, string>> => ({
  ...essentialSettings(spec),
  ...(copies >= COPIES.wanted ? { 'min.insync.replicas': String(COPIES.inSyncMin) } : {}),
});

/** Settings to apply to an existing topic without overriding explicit ones. */
export function missingSettings(spec: TopicSpec, { settings }: ExistingTopic): Readonly<Record<string, string>> {
  const wanted = essentialSettings(spec);
  const names = ['cleanup.policy', 'message.timestamp.type'];
  return Object.fromEntries(
    names.flatMap((name) => {
      const [value, has] = [wanted[name], settings?.get(name)];
      return value === undefined || has === undefined || has.value === value || has.isOwn ? [] : [[name, value]];
    }),
  );
}

/** Why the topic would lose records that have to be kept; null when it does not. */
export function whyUnusable(spec: TopicSpec, { name, settings }: ExistingTopic, brokers: BrokerFacts): string | null {
  const cleanup = settings?.get('cleanup.policy')?.value ?? spec.cleanup;
  if (spec.cleanup !== 'delete' || !cleanup.includes('compact')) return null;
  return `topic '${name}' has cleanup ${cleanup}, wanted is delete: it would keep only the latest record of each key. Change it: ${alterCommand(name, 'cleanup.policy', 'delete', brokers)}`;
}

/** Warnings about an existing topic that is used unchanged. */
export function remarksOn(spec: TopicSpec, existing: ExistingTopic, brokers: BrokerFacts): readonly string[] {
  const { name, partitionCount, settings } = existing;
  const remarks: string[] = [];
  if (partitionCount < spec.partitionCount)
    remarks.push(
      `it has fewer partitions than usual (${partitionCount} instead of ${spec.partitionCount}): no more consumers than that share its records`,
    );
  const wanted = essentialSettings(spec);
  for (const [setting, value] of Object.entries(wanted)) {
    const has = settings?.get(setting)?.value;
    if (has === undefined || has === value || setting === 'retention.ms' || setting === 'compression.type') continue;
    remarks.push(`its ${setting} is ${has} instead of ${value}: ${alterCommand(name, setting, value, brokers)}`);
  }
  return remarks;
}

export function createCommand(spec: TopicSpec, brokers: BrokerFacts): string {
  const copies = copiesFor(brokers);
  const settings = Object.entries(settingsFor(spec, copies)).map(([setting, value]) => ` --config ${setting}=${value}`);
  return `kafka-topics.sh --bootstrap-server ${brokers.addresses} --create --topic ${spec.name} --partitions ${spec.partitionCount}${copies === -1 ? '' : ` --replication-factor ${copies}`}${settings.join('')}`;
}

const alterCommand = (name: string, setting: string, value: string, { addresses }: BrokerFacts): string =>
  `kafka-configs.sh --bootstrap-server ${addresses} --alter --topic ${name} --add-config ${setting}=${value}`;
