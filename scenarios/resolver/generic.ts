export { genericDiscovery as generic } from '../shared/discovery-system.js';
