/** Starts the consumer. The service is loaded after the restart, so that it is loaded only once. */
import 'reflect-metadata';
import { letHeapDouble, restartWithMemorySettings } from '@muster/service-host/memory';

/** Holds a few batches. With a young generation near the limit of the old one, V8 collects the whole heap all the time. */
const SEMI_SPACE_MIB = 16;

restartWithMemorySettings(SEMI_SPACE_MIB);
const { runService } = await import('@muster/service-host');
const { consumerService } = await import('./consumer-service.js');
letHeapDouble();
await runService(consumerService(process.env));
