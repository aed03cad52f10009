/** What a coordinator tells about tokens. */
import { Module } from '@nestjs/common';
import { BeatsModule } from '../beats/beats.module.js';
import { AccessController } from './access.controller.js';

@Module({ imports: [BeatsModule], controllers: [AccessController] })
export class AccessModule {}
