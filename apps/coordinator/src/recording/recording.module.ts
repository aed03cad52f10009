/** What members report, and the record of the inputs from which problems are found. */
import { Reports } from '@muster/reports';
import { Module } from '@nestjs/common';
import { ProblemInputs } from './problem-inputs.js';

@Module({
  providers: [
    { provide: ProblemInputs, useFactory: () => new ProblemInputs() },
    { provide: Reports, inject: [ProblemInputs], useFactory: (inputs: ProblemInputs) => inputs.state.reports },
  ],
  exports: [ProblemInputs, Reports],
})
export class RecordingModule {}
