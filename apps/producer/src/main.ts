/**
 * Starts the producer. `--file PATH` follows a file and stands for MUSTER_PRODUCER_FILE. The service is loaded after the
 * restart, so that it is loaded only once.
 */
import 'reflect-metadata';
import { parseArgs } from 'node:util';
import { letHeapDouble, restartWithMemorySettings } from '@muster/service-host/memory';

/** Holds a few requests. With a young generation near the limit of the old one, V8 collects the whole heap all the time. */
const SEMI_SPACE_MIB = 8;

restartWithMemorySettings(SEMI_SPACE_MIB);
const { values } = parseArgs({ options: { file: { type: 'string' } } });
const { runService } = await import('@muster/service-host');
const { producerService } = await import('./producer-service.js');
letHeapDouble();
await runService(
  producerService({ ...process.env, ...(values.file === undefined ? {} : { MUSTER_PRODUCER_FILE: values.file }) }),
);
