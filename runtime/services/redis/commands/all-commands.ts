import { CommandTable } from '../command.js';
import type { Command } from '../server.js';
import { administrationCommands } from './administration.js';
import { connectionCommands } from './connections.js';
import { consumerGroupCommands } from './consumer-groups.js';
import { read, type Definitions } from './define.js';
import { hashCommands } from './hashes.js';
import { keyCommands } from './keys.js';
import { listCommands } from './lists.js';
import { pubSubCommands } from './pub-sub.js';
import { replicationCommands } from './replication.js';
import { scriptCommands } from './scripts.js';
import { setCommands } from './sets.js';
import { sortedSetCommands } from './sorted-sets.js';
import { streamReadCommands } from './stream-reads.js';
import { streamCommands } from './streams.js';
import { stringCommands } from './strings.js';
import { transactionCommands } from './transactions.js';

/** The commands of Redis 7.0 that are not implemented. */
const MISSING = `
  acl bgrewriteaof bgsave bitfield bitfield_ro bitop bitpos debug dump failover fcall fcall_ro function geoadd geodist
  geohash geopos georadius georadius_ro georadiusbymember georadiusbymember_ro geosearch geosearchstore lastsave latency
  lcs lolwut memory migrate module monitor object pfadd pfcount pfdebug pfmerge pfselftest restore restore-asking save
  shutdown slowlog sort sort_ro sync xsetid client|caching client|getredir client|help client|no-evict client|pause
  client|reply client|tracking client|trackinginfo client|unpause command|getkeys command|getkeysandflags command|help
  command|list config|help config|resetstat config|rewrite pubsub|help script|debug script|help xgroup|help xinfo|help`;

let table: CommandTable<Command> | undefined;

export function allCommands(): CommandTable<Command> {
  return (table ??= new CommandTable(
    [
      administrationCommands,
      connectionCommands,
      consumerGroupCommands,
      hashCommands,
      keyCommands,
      listCommands,
      missingCommands,
      pubSubCommands,
      replicationCommands,
      scriptCommands,
      setCommands,
      sortedSetCommands,
      streamCommands,
      streamReadCommands,
      stringCommands,
      transactionCommands,
    ].flatMap((group) => Object.entries(group()).map(([name, definition]) => ({ name, ...definition }))),
  ));
}

function missingCommands(): Definitions {
  const refuse = read(-1, ({ server, command }) => {
    const name = command.name.replace('|', ' ').toUpperCase();
    throw server.env.refuse(`the Redis command ${name}`, 'use other commands, or replace this call in simulations');
  });
  return Object.fromEntries(MISSING.match(/\S+/g)!.map((name) => [name, refuse]));
}
