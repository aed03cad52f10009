/**
 * Adds the facts to what a process of release 2.0 has answered, published or saved. Its sentences stay, because the
 * next reader may be of that release too. A value that has its facts is returned as it is.
 */
import type {
  ClusterEvent,
  ClusterStatus,
  Failing,
  MemberChange,
  MemberRecord,
  Reason,
  WatchMessage,
  Why,
} from '@muster/contracts';
import { readFault } from './sentences/read-fault.js';
import { readReason } from './sentences/read-reason.js';

type Reasoned = Pick<MemberRecord, 'reason' | 'reasonFacts'>;
type Updated = { readonly update?: string | undefined; readonly updateFacts?: Reason | undefined };

/** The command line does not validate answers, so a missing sentence must not fail one. */
export const upgradeReason = <Holder extends Reasoned>(holder: Holder): Holder & { reasonFacts: Reason } =>
  hasFacts(holder) ? holder : { ...holder, reasonFacts: readReason(holder.reason ?? '') };

const hasFacts = <Holder extends Reasoned>(holder: Holder): holder is Holder & { reasonFacts: Reason } =>
  holder.reasonFacts !== undefined;

export const upgradeMark = (failing: Failing): Failing =>
  failing.detailFacts === undefined ? { ...failing, detailFacts: readFault(failing.detail) } : failing;

export function upgradeMember<Member extends Reasoned & Pick<MemberRecord, 'failing'>>(member: Member): Member {
  const failing = member.failing && upgradeMark(member.failing);
  return upgradeReason(failing === member.failing ? member : { ...member, failing });
}

const upgradeUpdate = <Holder extends Updated>(holder: Holder): Holder =>
  holder.update === undefined || holder.updateFacts !== undefined
    ? holder
    : { ...holder, updateFacts: readReason(holder.update) };

export function upgradeStatus(status: ClusterStatus): ClusterStatus {
  const members = Object.entries(status.membership).map(([nodeId, member]) => [nodeId, upgradeMember(member)] as const);
  return { ...status, brakes: (status.brakes ?? []).map(upgradeReason), membership: Object.fromEntries(members) };
}

export function upgradeWatchMessage(message: WatchMessage): WatchMessage {
  switch (message.kind) {
    case 'snapshot':
      return { ...message, status: upgradeStatus(message.status) };
    case 'member':
      return upgradeUpdate({ ...message, member: upgradeMember(message.member) });
    case 'brakes': {
      const { brakes, news } = message;
      return { ...message, brakes: brakes.map(upgradeReason), ...(news && { news: upgradeReason(news) }) };
    }
    case 'removed':
    case 'pulse':
      return message;
  }
}

export function upgradeEvent<Event extends ClusterEvent>(event: Event): Event {
  const { data } = event;
  if (!('member' in data)) return { ...event, data: { ...upgradeReason(data), brake: upgradeReason(data.brake) } };
  const isRemoved = data.updateFacts === undefined && saysRemoved(data.update);
  return {
    ...event,
    data: { ...upgradeUpdate(data), member: upgradeMember(data.member), ...(isRemoved && { isRemoved }) },
  };
}

/** Up to release 2.0, only the words of an update told that its member was removed. */
export const saysRemoved = (update = ''): boolean =>
  /^(?:forgotten\b|(?:DOWN|LEFT) for long$|no longer a member$)/.test(update);

export function upgradeWhy(why: Why): Why {
  const { marked, lastVerdict, withheldFacts } = why;
  const [, cause, detail = ''] = /^(\w+): (.*)$/s.exec(why.withheld) ?? [];
  return {
    ...upgradeMember(why),
    ...(withheldFacts === undefined && cause !== undefined && { withheldFacts: { cause, detail } }),
    ...(marked && { marked: marked.map(upgradeReason) }),
    lastVerdict: lastVerdict && upgradeReason(lastVerdict),
  };
}

/** The fields of the answers about the history that hold changes. */
interface HistoryAnswer {
  readonly changes?: readonly MemberChange[];
  readonly outages?: readonly { readonly cause: MemberChange }[];
  readonly members?: readonly { readonly change?: MemberChange | null }[];
}

export function upgradeHistory(answer: HistoryAnswer): HistoryAnswer {
  const { changes, outages, members } = answer;
  return {
    ...answer,
    ...(changes && { changes: changes.map(upgradeMember) }),
    ...(outages && { outages: outages.map((outage) => ({ ...outage, cause: upgradeMember(outage.cause) })) }),
    ...(members && {
      members: members.map((row) => (row.change ? { ...row, change: upgradeMember(row.change) } : row)),
    }),
  };
}
