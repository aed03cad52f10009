/** The coordinator as a process. */
import 'reflect-metadata';
import { runService } from '@muster/service-host';
import { coordinatorService } from './coordinator-service.js';

await runService(coordinatorService(process.env));
