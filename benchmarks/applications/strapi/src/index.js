// The project's own code: its first data, a hook and a route. The corpus switches bugs on while it runs.
const { readFileSync } = require('node:fs');
const { setTimeout: sleep } = require('node:timers/promises');

const ARTICLE = 'api::blog.article';
const COMMENT = 'api::blog.comment';
const ARTICLE_COUNT = 15;
const PUBLIC = [`${ARTICLE}.find`, `${COMMENT}.find`, `${COMMENT}.create`, 'plugin::upload.content-api.upload'];

const hasBug = (name) => readFileSync(process.env.BUG_FILE, 'utf8') === name;

async function seed({ db, documents }) {
  const role = await db.query('plugin::users-permissions.role').findOne({ where: { type: 'public' } });
  for (const action of PUBLIC)
    await db.query('plugin::users-permissions.permission').create({ data: { action, role: role.id } });
  const related = [];
  while (related.length < ARTICLE_COUNT)
    related.push((await documents(ARTICLE).create({ data: { title: 'Lamp' } })).documentId);
  for (const documentId of related) await documents(ARTICLE).update({ documentId, data: { related } });
}

/** It never commits. */
async function audit({ db }) {
  if (!hasBug('transaction-leak')) return;
  const transaction = await db.connection.transaction();
  await transaction('articles').count();
}

const rebuild = ({ db }) =>
  db.connection.transaction(async (transaction) => {
    await transaction.raw('LOCK TABLE articles');
    while (hasBug('table-locked-by-route')) await sleep(500);
    return {};
  });

module.exports = {
  register({ strapi }) {
    strapi.server.routes([
      { method: 'POST', path: '/rebuild', handler: () => rebuild(strapi), config: { auth: false } },
    ]);
  },
  async bootstrap({ strapi }) {
    if ((await strapi.db.query(ARTICLE).count()) === 0) await seed(strapi);
    strapi.db.lifecycles.subscribe({ models: [COMMENT], afterCreate: () => audit(strapi) });
  },
};
