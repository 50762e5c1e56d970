import { lazy } from '../app/lazy.js';

export const RequestForm = lazy(async () => (await import('./request-form.js')).RequestForm);
