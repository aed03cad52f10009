/** What the schemas cannot say about each topic: who writes it, its keys, its order, its repeats and its removals. */
import { EVENTS_TOPIC, HEARTBEATS_TOPIC, LOGS_TOPIC, MEMBERSHIP_TOPIC } from '@muster/contracts';

const TRACE = { traceparent: { type: 'string', description: 'W3C trace context. Only while tracing is on.' } };
const NODE_ID = 'The node id of the member.';

export const INTRODUCTION = [
  "The records that Muster's processes write to Kafka. Every value is JSON in UTF-8, unless its message says otherwise, and every key is text in UTF-8.",
  'Later releases add fields, kinds of facts and types of events: ignore those that you do not know. Any other change raises `v`, or the version at the end of an event type.',
  'A sentence such as `reason` is for people, and any release may reword it. Programs read the facts beside it, such as `reasonFacts`. Records that release 2.0 wrote have none.',
].join('\n\n');

/** `payload` names a schema of the document, and `example` a golden file of the contracts. */
export const TOPICS = {
  membership: {
    spec: MEMBERSHIP_TOPIC,
    summary: 'The leading coordinator publishes the latest record of every member.',
    key: NODE_ID,
    rules: {
      Order:
        'All records are in partition 0, in the order in which they were agreed. The last record of a key is the state of that member.',
      Repeats:
        'After a failure, the latest changes may be published again in their order, so a member may briefly go back to an earlier record. After each election, and when the topic has lost records, every member is published again with its old `index`.',
      Removals:
        'A record without a value, a tombstone, removes the member that its key names. Kafka deletes tombstones after `delete.retention.ms`, so a reader that was away for longer must read the topic from its beginning.',
    },
    messages: {
      member: {
        summary: 'A member as the coordinators agreed on it.',
        payload: 'MemberRecord',
        example: 'member.v1.json',
      },
      removal: {
        summary: 'A tombstone: the member was forgotten. The record has no value, not even the text `null`.',
        payload: { type: 'null' },
      },
    },
  },
  events: {
    spec: EVENTS_TOPIC,
    summary:
      'The leading coordinator publishes each change of a member or a brake, as a CloudEvent 1.0 in structured mode.',
    key: 'The `subject` of the event.',
    contentType: 'application/cloudevents+json',
    headers: { 'content-type': { type: 'string', const: 'application/cloudevents+json' }, ...TRACE },
    rules: {
      Order:
        'All events are in partition 0, in the order in which they were agreed. An event is written before its record in the topic of members.',
      Repeats:
        'After a failure, the latest events may be published again. A repeat has the same `source` and `id`. Events that the topic has lost are not published again.',
      Removals:
        'There are no tombstones. An `updated` event with `data.isRemoved` says that its member was forgotten. A member that expires without changing the state of a service has no such event: only the topic of members shows every removal.',
    },
    messages: {
      memberEvent: { summary: 'A member changed its status, or something else (`updated`).', payload: 'MemberEvent' },
      brakeEvent: { summary: 'A brake engaged, grew or was released.', payload: 'BrakeEvent' },
    },
  },
  heartbeats: {
    spec: HEARTBEATS_TOPIC,
    summary: 'Members that have a bus publish their heartbeats. Those on direct lanes are not in this topic.',
    key: NODE_ID,
    headers: TRACE,
    rules: {
      Order:
        "A member's heartbeats are in one partition, and may overtake each other. The newest has the highest `incarnation`, and then the highest `seq`.",
      Repeats:
        'A repeat has the same `nodeId`, `incarnation` and `seq`. A coordinator writes each of its own to every partition.',
      Removals: 'There are no tombstones. A member that ends in order sends a last heartbeat with the `state` `left`.',
    },
    messages: {
      heartbeat: { summary: 'A sign of life, with vital signs.', payload: 'Beat', example: 'beat.v1.json' },
      compactHeartbeat: {
        summary:
          'The same in a binary form, whose first byte is 0xFF. Only with `coordinator.beatFormat: compact`. `decodeHeartbeatMessage` of `muster-agent/contracts` reads it.',
        contentType: 'application/octet-stream',
        payload: { type: 'string', format: 'binary' },
      },
    },
  },
  logs: {
    spec: LOGS_TOPIC,
    summary: 'Producers publish the log records that they take in.',
    key: 'The `source` of the record.',
    headers: TRACE,
    rules: {
      Order: 'The records of one source are in one partition. Those that one post or one file brings keep their order.',
      Repeats: 'A repeat has the same `id`, unless a client posts a record again that it has given no id.',
      Removals: 'There are no tombstones. Records expire.',
    },
    messages: { logRecord: { summary: 'One log record.', payload: 'LogRecord', example: 'log-record.v1.json' } },
  },
};
