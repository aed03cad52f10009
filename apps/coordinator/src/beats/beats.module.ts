/** Heartbeats that come over the bus, or by HTTP. */
import { BeatReceiver, BeatsController } from '@muster/cluster-api';
import { Module } from '@nestjs/common';
import { HeartbeatsConsumer } from './heartbeats.consumer.js';
import { HttpBeats } from './http-beats.js';
import { KafkaUseController } from './kafka-use.controller.js';
import { LaneController } from './lane.controller.js';

@Module({
  controllers: [BeatsController, HeartbeatsConsumer, KafkaUseController, LaneController],
  providers: [{ provide: BeatReceiver, useClass: HttpBeats }],
})
export class BeatsModule {}
