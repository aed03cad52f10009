/** Beats from the bus, a batch at a time; those that nobody can read go to the dead-letter topic with the reason. */
import { messageOf } from '@muster/base';
import { HEARTBEATS_TOPIC, RetryLater, type RecordBatch } from '@muster/contracts';
import { BusErrors } from '@muster/messaging';
import { Controller, UseFilters } from '@nestjs/common';
import { EventPattern, Payload } from '@nestjs/microservices';
import { BeatIntake } from './beat-intake.js';

@Controller()
@UseFilters(BusErrors)
export class HeartbeatsConsumer {
  constructor(private readonly intake: BeatIntake) {}

  @EventPattern(HEARTBEATS_TOPIC.name, { batch: true })
  async onBatch(@Payload() payload: object): Promise<void> {
    // The transport always delivers a batch, but Nest types the payload as a plain object.
    const batch = payload as RecordBatch;
    const refused = this.intake.fromBus(
      batch.records.map((record) => record.value),
      batch.partition,
    );
    for (const [position, reason] of refused) {
      const record = batch.records[position];
      if (record === undefined) continue;
      try {
        await batch.deadLetter(record, reason);
      } catch (error) {
        // The batch is redelivered; its valid beats are harmless duplicates by then.
        throw new RetryLater(
          `an unreadable heartbeat could not be sent to the dead-letter topic: ${messageOf(error)}`,
          { cause: error },
        );
      }
    }
  }
}
