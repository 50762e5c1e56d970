// Zod tests whether it may use `eval` when a schema is defined. The page's Content-Security-Policy forbids that, and
// Firefox logs the attempt as an error. This file must be imported before any schema.
import { z } from 'zod';

z.config({ jitless: true });
