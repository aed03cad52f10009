export { Judge, TERM } from './judge.js';
export { Sight } from './sight.js';
