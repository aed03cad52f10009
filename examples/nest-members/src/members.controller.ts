import { Controller } from '@nestjs/common';
import { Ctx, EventPattern, KafkaContext } from '@nestjs/microservices';
import { decodeMembershipMessage, type MemberRecord, MEMBERSHIP_TOPIC } from 'muster-agent/contracts';
import { Roster } from './roster.js';

/** The cluster's `kafka.prefix`. */
const prefix = process.env.MUSTER_KAFKA_PREFIX ?? '';

@Controller()
export class MembersController {
  constructor(private readonly roster: Roster) {}

  @EventPattern<string>(prefix + MEMBERSHIP_TOPIC.name)
  changed(@Ctx() context: KafkaContext): void {
    // Not `@Payload()`: for a record without a value, Nest passes the whole Kafka record there.
    const decoded = decodeMembershipMessage(context.getMessage());
    // Do not throw: the same record would come again, and none after it.
    if (decoded.kind !== 'ok') return console.warn(`skipped a record: ${decoded.reason}`);
    this.roster.apply(decoded.value);
    console.log(`members: ${this.roster.members().map(describe).join(', ')}`);
  }
}

function describe({ nodeId, status, reasonFacts }: MemberRecord): string {
  return reasonFacts?.kind === 'crashed' ? `${nodeId} ${status} (crashed)` : `${nodeId} ${status}`;
}
