/** Records by OTLP/HTTP. */
import { Module } from '@nestjs/common';
import { PublishModule } from '../publish/publish.module.js';
import { OtlpController } from './otlp.controller.js';

@Module({
  imports: [PublishModule],
  controllers: [OtlpController],
})
export class OtlpModule {}
