/** Configures Vendure, and starts its server or, with the argument `worker`, its worker. */
const { AssetServerPlugin } = require('@vendure/asset-server-plugin');
const { bootstrap, bootstrapWorker } = require('@vendure/core');
const { defaultEmailHandlers, EmailPlugin, FileBasedTemplateLoader } = require('@vendure/email-plugin');
const { BullMQJobQueuePlugin } = require('@vendure/job-queue-plugin/package/bullmq');

const { env } = process;
const addressIn = (url) => ({ host: new URL(url).hostname, port: Number(new URL(url).port) });

const config = {
  apiOptions: { hostname: env.LISTEN_HOST, port: Number(env.PORT) },
  authOptions: { tokenMethod: 'bearer', superadminCredentials: { identifier: 'admin', password: env.ADMIN_PASSWORD } },
  dbConnectionOptions: { type: 'mariadb', url: env.DATABASE_URL, database: 'app', synchronize: true },
  paymentOptions: { paymentMethodHandlers: [] },
  plugins: [
    AssetServerPlugin.init({ route: 'assets', assetUploadDir: env.DATA_FOLDER }),
    BullMQJobQueuePlugin.init({ connection: { ...addressIn(env.BROKER_URL), maxRetriesPerRequest: null } }),
    EmailPlugin.init({
      handlers: defaultEmailHandlers,
      templateLoader: new FileBasedTemplateLoader('node_modules/@vendure/email-plugin/templates'),
      transport: { type: 'smtp', ...addressIn(env.MAIL_URL), auth: { user: 'store', pass: 'secret' } },
      globalTemplateVars: { fromAddress: 'store@example.com', verifyEmailAddressUrl: 'https://example.com/verify' },
    }),
  ],
};

const start =
  process.argv[2] === 'worker' ? bootstrapWorker(config).then((one) => one.startJobQueue()) : bootstrap(config);
void start.then(() => console.log('is ready'));
