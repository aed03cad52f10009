/** Takes the beats that come by HTTP, and hands them on to the other coordinators. */
import type { IncomingHttpHeaders } from 'node:http';
import type { BeatReceiver } from '@muster/cluster-api';
import { type BeatResult, FORWARDED_HEADER } from '@muster/contracts';
import { Injectable } from '@nestjs/common';
import { Detection } from '../detection/detection.js';
import { BeatIntake } from './beat-intake.js';
import { BeatRelay } from './beat-relay.js';

@Injectable()
export class HttpBeats implements BeatReceiver {
  constructor(
    private readonly intake: BeatIntake,
    private readonly relay: BeatRelay,
    private readonly detection: Detection,
  ) {}

  receive(beats: readonly unknown[], headers: IncomingHttpHeaders): BeatResult[] {
    const results = this.intake.fromHttp(beats, headers.authorization);
    if (headers[FORWARDED_HEADER] === undefined) this.relay.handOn(beats, results, headers.authorization);
    return results;
  }

  incarnation(nodeId: string): number | null {
    return this.detection.incarnation(nodeId);
  }
}
