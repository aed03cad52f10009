export { Accounts, type Attempt, type Judged } from './accounts.js';
export { clientAddress, isProxy, proxyList } from './address.js';
export { editUsers, replaceFile, textOf } from './edit-users.js';
export { FIRST_USER, removeStalePassword } from './first-user.js';
export { digestOfKey, drawApiKey, drawPassword, hashPassword, ownerOfKey, whyNoPassword } from './passwords.js';
export { Tries } from './tries.js';
export { isApiKeyUser, readUsers, type User, userName, type UserRole, withoutUser, withUser } from './users-file.js';
