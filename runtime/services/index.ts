// One line for each service. It publishes the service, and makes its name and its message labels known.

export { redis, type RedisOptions } from './redis/redis.js';
