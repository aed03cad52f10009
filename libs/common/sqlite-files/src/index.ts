export { FileLock, isBusy } from './file-lock.js';
export { untouched } from './untouched.js';
