export { formatNearLimit } from './ending-text.js';
export { failingAmong, type Figures, sinceMsOf } from './failing.js';
export { reportedOf } from './reported.js';
export { type Crashes, type Report, Reports, type ReportsView } from './reports.js';
export { formatFailure, servicesOf, summaryOf, symptomOf } from './target-text.js';
export { dependenciesOf } from './target-view.js';
export { type Target, targetsOf } from './targets.js';
