// Sentry takes its address from SENTRY_DSN, and traces only if SENTRY_TRACES_SAMPLE_RATE is set.
import { init } from '@sentry/node';

init();
