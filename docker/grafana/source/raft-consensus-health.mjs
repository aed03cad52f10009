/** Do the coordinators agree: who leads, how far each of them is, and whether one more could be lost. */
import { byNode, counted, GREEN_ABOVE_ZERO, half, lasting, perSecond, stat, wideStat } from '../panels.mjs';

const COORDINATOR = 'node_id=~"$coordinator"';
/** One line for each coordinator. */
const each = (expr) => [byNode(expr, COORDINATOR), '{{node_id}}'];
const COUNTING = 'sum(raft_counts)';
const MORE_THAN_A_MAJORITY = `${COUNTING} - (floor(max(raft_voters) / 2) + 1)`;

export const dashboard = {
  uid: 'muster-raft',
  title: 'RAFT Consensus Health',
  description: 'The coordinators’ Raft group: leader, terms, quorum, replication lag and network.',
  tags: ['muster'],
  variables: [
    {
      name: 'coordinator',
      label: 'Coordinator',
      query: 'label_values(muster_service_info{service="coordinator"}, node_id)',
    },
  ],
  rows: [
    {
      title: 'Now',
      panels: [
        wideStat(
          'Leader',
          'Who leads. Two names for longer than a scrape mean that one of them has not noticed yet that it was replaced.',
          {
            unit: 'short',
            textMode: 'name',
            targets: [{ expr: byNode('coordinator_is_leader == 1', COORDINATOR), legend: '{{node_id}}' }],
          },
        ),
        stat('Term', 'Term of the group. It grows with each election.', {
          unit: 'short',
          targets: [{ expr: 'max(raft_term)', legend: 'term' }],
        }),
        stat('Quorum', 'Whether changes can be committed, according to the voters.', {
          unit: 'bool_yes_no',
          thresholds: GREEN_ABOVE_ZERO,
          targets: [{ expr: 'max(raft_has_quorum * raft_is_voter) or vector(0)', legend: 'quorum' }],
        }),
        stat('Active voters', 'Coordinators with a vote that take part in Raft now.', {
          unit: 'short',
          targets: [{ expr: COUNTING, legend: 'voters' }],
        }),
        stat('Failure tolerance', 'How many coordinators can fail now without losing the quorum.', {
          unit: 'short',
          thresholds: [
            { color: 'red', value: null },
            { color: 'green', value: 1 },
          ],
          targets: [{ expr: MORE_THAN_A_MAJORITY, legend: 'coordinators' }],
        }),
        stat('Elections', 'Terms that began in this time range.', {
          unit: 'short',
          targets: [
            {
              expr: 'max(max_over_time(raft_term[$__range])) - min(min_over_time(raft_term[$__range]))',
              legend: 'terms',
            },
          ],
        }),
        stat('Furthest behind', 'Entries that the slowest follower has not acknowledged.', {
          unit: 'short',
          targets: [{ expr: 'max(raft_peer_lag_entries)', legend: 'entries' }],
        }),
      ],
    },
    {
      title: 'Roles',
      panels: [
        half('Role', 'Role of each coordinator: 0 follower, 1 candidate, 2 leader, 3 shut down.', {
          unit: 'short',
          min: 0,
          max: 3,
          mappings: [
            {
              type: 'value',
              options: Object.fromEntries(
                ['follower', 'candidate', 'leader', 'shut down'].map((text, state) => [state, { text, index: state }]),
              ),
            },
          ],
          targets: [{ expr: byNode('raft_state', COORDINATOR), legend: '{{node_id}}' }],
        }),
        half('Term', 'Term that each coordinator is in. They differ only while one is cut off.', {
          unit: 'short',
          targets: [{ expr: byNode('raft_term', COORDINATOR), legend: '{{node_id}}' }],
        }),
      ],
    },
    {
      title: 'Log',
      panels: [
        perSecond(
          'Commits',
          'Entries committed each second, as each coordinator knows it.',
          each('rate(raft_commit_index[$__rate_interval])'),
        ),
        counted(
          'Not applied yet',
          'Entries that are committed and wait to be applied.',
          each('raft_commit_index - raft_applied_index'),
        ),
        counted(
          'Behind the leader',
          'Entries that each follower has not acknowledged. One that stays over 1000 behind cannot take over quickly.',
          ['max by (peer) (raft_peer_lag_entries)', '{{peer}}'],
        ),
        counted('Applied', 'Index of the last entry that each coordinator has applied.', each('raft_applied_index')),
        counted(
          'Kept after the snapshot',
          'Log entries since the last snapshot.',
          each('raft_last_index - raft_snapshot_index'),
        ),
        counted(
          'Not on the bus yet',
          'Changes of membership that wait to be published.',
          each('coordinator_outbox_changes'),
        ),
      ],
    },
    {
      title: 'Network',
      panels: [
        lasting(
          'Contact',
          'For the leader, the time since a majority responded. For a follower, the time since the leader’s last message.',
          each('raft_contact_age_seconds'),
        ),
        lasting('Round trip', 'Round trip of heartbeats from the leader to each other member.', [
          'max by (peer) (raft_peer_rtt_seconds)',
          '{{peer}}',
        ]),
        lasting('Silence', 'Time since the leader’s last message from each follower.', [
          'max by (peer) (raft_peer_silent_seconds)',
          '{{peer}}',
        ]),
      ],
    },
  ],
};
