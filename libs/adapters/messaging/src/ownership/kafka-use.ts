/** What a coordinator tells its services about Kafka, so that they use no topics of another cluster. */

export const KAFKA_USE_PATH = '/cluster/kafka';

export interface KafkaUse {
  /** `open`: it uses the topics. `refused`: they belong to another cluster. `unused`: its bus is not Kafka. */
  readonly state: 'open' | 'undecided' | 'refused' | 'unused';
  /** The id under which the cluster owns the topics; null while it does not. With `unused`, only gateways name one. */
  readonly owner: string | null;
  /** `kafka.prefix`. */
  readonly prefix: string;
}

/**
 * What a gateway without coordinators answers. The owner follows from the cluster's name, and not from an id in the
 * backend, because a Redis that restarts empty must not cost a cluster its topics.
 */
export const useWithoutCoordinators = (
  cluster: string,
  { owner, prefix }: { readonly owner?: string | undefined; readonly prefix: string },
): KafkaUse => ({ state: 'unused', owner: owner ?? `gateways.${cluster}`, prefix });
