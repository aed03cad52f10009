// Sentry traces every request here, as dd-trace does by default. It takes its address from SENTRY_DSN.
require('@sentry/node').init({ tracesSampleRate: 1 });
