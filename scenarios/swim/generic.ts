export { genericMembership as generic } from '../shared/membership-workload.js';
