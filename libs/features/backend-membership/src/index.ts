export { BackendView } from './backend-view.js';
