/**
 * The factor by which the SOAK environment variable multiplies the number of random histories. Timeouts scale with it.
 */
export const SOAK = Number(process.env['SOAK'] ?? 1);
