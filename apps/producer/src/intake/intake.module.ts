/** Records as JSON over HTTP. */
import { Module } from '@nestjs/common';
import { PublishModule } from '../publish/publish.module.js';
import { LogsController } from './logs.controller.js';

@Module({
  imports: [PublishModule],
  controllers: [LogsController],
})
export class IntakeModule {}
