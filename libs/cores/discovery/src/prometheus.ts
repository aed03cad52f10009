/** Members as targets of Prometheus (`http_sd_configs`). */
import { hostPort, type Instance } from './instance.js';

export interface TargetGroup {
  readonly targets: readonly string[];
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * One group for each member that serves HTTP. All labels but the scheme begin with `__meta_`: Prometheus drops them after
 * relabelling, so a change of state begins no new series.
 */
export const targetGroups = (instances: readonly Instance[]): readonly TargetGroup[] =>
  instances.flatMap(({ member, address, health }) =>
    address === null || member.httpUrl === null
      ? []
      : [
          {
            targets: [hostPort(address)],
            labels: {
              __scheme__: address.isSecure ? 'https' : 'http',
              __meta_muster_node: member.nodeId,
              __meta_muster_service: member.service,
              __meta_muster_zone: member.zone,
              __meta_muster_version: member.tags['version'] ?? '',
              __meta_muster_state: member.status,
              __meta_muster_health: health,
              ...Object.fromEntries(
                Object.entries(member.tags).map(([name, value]) => [`__meta_muster_tag_${labelOf(name)}`, value]),
              ),
            },
          },
        ],
  );

/** Sanitises a label name as Prometheus does. */
const labelOf = (name: string): string => name.replaceAll(/\W/g, '_');
