// Starts Ghost, which is installed in `current`.
require('./configure.cjs');
require('./current/index.js');
