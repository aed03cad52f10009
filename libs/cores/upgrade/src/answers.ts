/** Converts what a coordinator of an earlier release answers. Unlike the index, it does not load the diagnosis. */
export { upgradeGroup } from './consumers.js';
export { upgradeEvent, upgradeStatus, upgradeWatchMessage, upgradeWhy } from './members.js';
