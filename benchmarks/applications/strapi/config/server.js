const { mkdirSync } = require('node:fs');

module.exports = ({ env }) => {
  mkdirSync(`${env('DATA_FOLDER')}/uploads`, { recursive: true });
  return {
    host: env('LISTEN_HOST'),
    port: env.int('PORT'),
    app: { keys: [env('JWT_SECRET')] },
    dirs: { public: env('DATA_FOLDER') },
    logger: { updates: { enabled: false } },
  };
};
