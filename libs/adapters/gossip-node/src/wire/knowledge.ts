/** The wire format of a state exchange: a header, an entry per node, and serf's state. */
import type { Condition, Knowledge, NodeState, UserEvent } from '@muster/gossip';
import { Fields } from './fields.js';
import { ipToBytes } from './ip.js';
import { aliveOf, eventOf, nameOf, SERF, TYPE } from './messages.js';
import { Packer, type PackableMap, Unpacker, type Value, WireError } from './msgpack.js';

const CONDITIONS: readonly Condition[] = ['alive', 'suspect', 'dead', 'left'];

export function encodeKnowledge(knowledge: Knowledge): Buffer {
  const userState = Buffer.concat([Buffer.of(SERF.knowledge), Packer.pack(serfState(knowledge))]);
  return Buffer.concat([
    Buffer.of(TYPE.exchange),
    Packer.pack({ Nodes: knowledge.nodes.length, UserStateLen: userState.length, Join: knowledge.isJoin }),
    ...knowledge.nodes.map((node) => Packer.pack(nodeState(node))),
    userState,
  ]);
}

const nodeState = ({ node, address, meta, incarnation, condition, versions }: NodeState): PackableMap => ({
  Name: node,
  Addr: ipToBytes(address.host),
  Port: address.port,
  Meta: meta,
  Incarnation: incarnation,
  State: CONDITIONS.indexOf(condition),
  Vsn: Uint8Array.from(versions),
});

function serfState({ time, intents, left, eventTime, events, queryTime }: Knowledge): PackableMap {
  const byTime = new Map<number, UserEvent[]>();
  for (const event of events) byTime.set(event.time, [...(byTime.get(event.time) ?? []), event]);
  return {
    LTime: time,
    StatusLTimes: Object.fromEntries(intents),
    LeftMembers: left,
    EventLTime: eventTime,
    Events: [...byTime].map(([at, same]) => ({
      LTime: at,
      Events: same.map(({ name, payload }) => ({ Name: name, Payload: payload })),
    })),
    QueryLTime: queryTime,
  };
}

/** `bytes` begin after the type. */
export function decodeKnowledge(bytes: Buffer): Knowledge {
  const unpacker = new Unpacker(bytes);
  const header = new Fields(unpacker.next());
  const nodes: NodeState[] = [];
  for (let left = header.uint('Nodes'); left > 0; left -= 1) {
    const fields = new Fields(unpacker.next());
    const condition = CONDITIONS[fields.uint('State')];
    if (condition === undefined) throw new WireError(`a node in state ${fields.uint('State')}`);
    nodes.push({ node: nameOf(fields, 'Name'), ...aliveOf(fields), condition });
  }
  const userState = unpacker.raw(header.uint('UserStateLen'));
  return { isJoin: header.flag('Join'), nodes, ...serfTimes(userState) };
}

/** Members that do not run serf send no user state, or an unknown format. */
function serfTimes(bytes: Buffer): Omit<Knowledge, 'isJoin' | 'nodes'> {
  if (bytes[0] !== SERF.knowledge) return { time: 0, eventTime: 0, queryTime: 0, intents: [], left: [], events: [] };
  const fields = Fields.of(bytes.subarray(1));
  return {
    time: fields.uint('LTime'),
    eventTime: fields.uint('EventLTime'),
    queryTime: fields.uint('QueryLTime'),
    intents: Array.from(fields.map('StatusLTimes')).flatMap(([node, time]) =>
      typeof time === 'number' ? [[node, time]] : [],
    ),
    left: fields
      .list('LeftMembers')
      .flatMap((name) => (name instanceof Uint8Array ? [Buffer.from(name).toString()] : [])),
    events: fields.list('Events').flatMap(eventsOf),
  };
}

/** Serf has a slot per Lamport time, and most are empty. */
function eventsOf(value: Value): UserEvent[] {
  if (value === null) return [];
  const same = new Fields(value);
  const time = same.uint('LTime');
  return same.list('Events').map((event) => eventOf(new Fields(event), time));
}
