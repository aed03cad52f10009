/** Jest's filter for the specs in `MUSTER_TEST_FILES`. Paths given as arguments would all be printed in its summary. */
const nodePath = require('node:path');

module.exports = () => ({ filtered: JSON.parse(process.env.MUSTER_TEST_FILES).map((file) => nodePath.resolve(file)) });
