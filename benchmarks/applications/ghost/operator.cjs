// Does what an operator would do, without an agent. The argument names the task.
const { cpSync, linkSync, mkdirSync } = require('node:fs');
const { createRequire } = require('node:module');
const path = require('node:path');

const GHOST = path.join(__dirname, 'current');
const fromGhost = createRequire(path.join(GHOST, 'index.js'));
const { DATA_FOLDER, DATABASE_URL } = process.env;
const COVER = '__GHOST_URL__/content/images/cover.jpg';
const GALLERY_SIZE = 1000;

function writePhoto(file, width, height) {
  const noise = { type: 'gaussian', mean: 128, sigma: 30 };
  return fromGhost('sharp')({ create: { width: 600, height: 400, channels: 3, background: 'grey', noise } })
    .resize(width, height)
    .toFile(file);
}

const TASKS = {
  async install() {
    cpSync(path.join(GHOST, 'content'), DATA_FOLDER, { recursive: true });
    await writePhoto(path.join(DATA_FOLDER, 'images', 'cover.jpg'), 900, 600);
    require('./configure.cjs');
    const Migrator = fromGhost('knex-migrator');
    await new Migrator({ knexMigratorFilePath: GHOST }).init();
    await fromGhost('./core/server/models').Settings.populateDefaults();
    const database = await fromGhost('mysql2/promise').createConnection(DATABASE_URL);
    // The images of a new site are on Ghost's own servers, where it would fetch them.
    await database.query('UPDATE posts SET feature_image = ?', [COVER]);
    await database.query("UPDATE settings SET value = ? WHERE `key` = 'cover_image'", [COVER]);
    await database.query("UPDATE settings SET value = 'false' WHERE `key` IN ('social_web', 'explore_ping')");
    await database.query("UPDATE api_keys SET secret = '0123456789abcdef0123456789' WHERE type = 'content' LIMIT 1");
  },
  async 'stage-posts'() {
    const database = await fromGhost('mysql2/promise').createConnection(DATABASE_URL);
    // A foreign key would follow the old table when the copy takes its name.
    const [keys] = await database.query(
      "SELECT table_name AS owner, constraint_name AS name FROM information_schema.referential_constraints WHERE referenced_table_name = 'posts'",
    );
    for (const { owner, name } of keys) await database.query('ALTER TABLE ?? DROP FOREIGN KEY ??', [owner, name]);
    await database.query('CREATE TABLE staged LIKE posts');
    await database.query('INSERT INTO staged SELECT * FROM posts');
  },
  async 'add-gallery'() {
    const photo = path.join(DATA_FOLDER, 'images', 'photo.jpg');
    await writePhoto(photo, 6000, 4000);
    for (let at = 0; at < GALLERY_SIZE; at++) {
      const folder = path.join(DATA_FOLDER, 'images', 'gallery', String(at));
      mkdirSync(folder, { recursive: true });
      linkSync(photo, path.join(folder, 'photo.jpg'));
    }
  },
};

// Ghost's own pool would keep the process alive.
void TASKS[process.argv[2]]().then(() => process.exit(0));
