// The changes that make a new cluster deterministic. Functions that read the real world are renamed, and replacements
// take their names. A replacement reads the simulation's state from the files that `StateFile` writes, and reports
// to the simulation with a notice of severity INFO, which no setting suppresses.

import { SETTING_NAMES, VIRTUAL_SETTINGS } from '../sql/virtual-settings.js';
import { NOTICE } from './notices.js';
import { SESSION_VIEWS } from './session-views.js';

/** The database of the monitoring connection. Its snapshots would delay the pruning of rows in the programs' database. */
export const MONITOR_DATABASE = 'template1';
export const DATABASE = 'postgres';
export const SUPERUSER = 'postgres';

/** Returns the additions to postgresql.conf. They turn off all that runs in the background or follows the real clock. */
export function configuration(version: number): string {
  return `
fsync = off
full_page_writes = off
wal_level = minimal
max_wal_senders = 0
max_wal_size = 10GB
checkpoint_timeout = 1d
bgwriter_lru_maxpages = 0
autovacuum = off
track_counts = off
max_worker_processes = 0
max_parallel_workers_per_gather = 0
max_parallel_maintenance_workers = 0
max_logical_replication_workers = 0
jit = off
synchronize_seqscans = off
deadlock_timeout = 24d
shared_buffers = 8MB
huge_pages = off
max_files_per_process = 200
dynamic_shared_memory_type = mmap
update_process_title = off
log_min_messages = fatal
log_min_error_statement = panic
timezone = 'UTC'
${version >= 18 ? 'io_method = sync' : ''}
${Object.entries(VIRTUAL_SETTINGS)
  .map(([name, initial]) => `splitbrain.${name} = '${initial}'`)
  .join('\n')}
`;
}

/** Functions whose results depend on real processes, real files, the write-ahead log or OpenSSL's randomness. */
const REFUSED_FUNCTIONS = [
  'pg_safe_snapshot_blocking_pids|pg_reload_conf|pg_conf_load_time',
  'pg_read_(binary_)?file|pg_stat_file|pg_ls_\\w+|lo_import|lo_export',
  'pg_current_wal_\\w+|pg_switch_wal|pg_control_\\w+|pg_stat_get_\\w+|pg_\\w+_replication_slot|pg_logical_slot_\\w+',
].join('|');
/** The statistics that `track_counts` does not turn off. */
const REFUSED_VIEWS = 'archiver|bgwriter|checkpointer|database|gssapi|io|recovery_prefetch|slru|ssl|wal';
const REFUSED_EXTENSION_FUNCTIONS =
  'uuid_generate_v1(mc)?|pgp_(sym|pub)_encrypt(_bytea)?|pg_(stat_statements|buffercache)\\w*';
const REFUSED_EXTENSIONS = 'dblink|\\w+_fdw|pg_cron|pg_net|http|pg_background|tsm_\\w+';
const REPLACED_FUNCTIONS = [
  'now|(transaction|statement|clock)_timestamp|timeofday|pg_postmaster_start_time|pg_sleep|pg_backend_pid',
  'gen_random_uuid|uuidv4|uuidv7|set_config|current_setting|pg_(terminate|cancel)_backend|pg_blocking_pids',
].join('|');

const IS_VIRTUAL = `lower($1) in ('${Object.keys(VIRTUAL_SETTINGS).join("', '")}')`;

function sqlFunction(signature: string, result: string, volatility: 'stable' | 'volatile', body: string): string {
  return `create function pg_catalog.${signature} returns ${result} language sql ${volatility} as $$ select ${body} $$;`;
}

/** Unlike the real settings, a custom one needs this grant for `ALTER ROLE … SET`. Version 14 has no such grants. */
const SETTING_GRANTS = SETTING_NAMES.filter((name) => name !== 'deadlock_timeout')
  .map((name) => `grant set on parameter splitbrain.${name} to public;`)
  .join('\n');

/** The parser turns these keywords into calls that read the real clock, so statements are rewritten to call these. */
const KEYWORD_FUNCTIONS = Object.entries({
  current_timestamp: 'timestamptz',
  localtimestamp: 'timestamp',
  current_time: 'timetz',
  localtime: 'time',
}).flatMap(([name, type]) => [
  sqlFunction(`"${name}"()`, type, 'stable', `now()::${type}`),
  sqlFunction(`"${name}"(int)`, type, 'stable', `pg_catalog."${type}"(now()::${type}, least($1, 6))`),
]);

const HELPERS = `
create function pg_catalog.splitbrain_read(text) returns text language internal stable strict as 'pg_read_file_all';
create function pg_catalog.splitbrain_field(file text, number int) returns bigint language sql stable
  as $$ select split_part(splitbrain_read('splitbrain/' || file), ' ', number)::bigint $$;
create function pg_catalog.splitbrain_session(number int) returns bigint language sql stable
  as $$ select splitbrain_field(splitbrain_real_pg_backend_pid()::text, number) $$;
create function pg_catalog.splitbrain_time(micros bigint) returns timestamptz language sql stable
  as $$ select timestamptz 'epoch' + micros * interval '1 microsecond' $$;
create function pg_catalog.splitbrain_refuse(what text) returns boolean language plpgsql stable as $$
begin
  raise info using errcode = '${NOTICE.refusal}', message = what;
  raise feature_not_supported;
end $$;
create function pg_catalog.splitbrain_set(name text, value text, is_local boolean) returns text language plpgsql as $$
begin
  raise info using errcode = '${NOTICE.setting}', message = name, detail = coalesce(value, 'default'), hint = is_local is true;
  return splitbrain_real_set_config('splitbrain.' || name, value, is_local);
end $$;
-- The session's file differs between statements, so the result does not repeat even after setseed.
create function pg_catalog.splitbrain_random_hex() returns text language sql volatile
  as $$ select md5(splitbrain_read('splitbrain/' || splitbrain_real_pg_backend_pid()::text) || random()::text) $$;`;

/**
 * The real times reveal whether the transaction began in an earlier statement, with this one, or after a commit in a
 * procedure. In the last case its start is noted at the first `now()` or `pg_sleep`.
 */
const TRANSACTION_START = `case
  when splitbrain_real_now() < splitbrain_real_statement_timestamp() then splitbrain_session(2)
  when splitbrain_real_now() = splitbrain_real_statement_timestamp() then splitbrain_session(3)
  else splitbrain_field('clock', 1) end`;

const kept = (name: string): string => `nullif(splitbrain_real_current_setting('splitbrain.${name}', true), '')`;
const keep = (name: string, value: string, isLocal = true): string =>
  `splitbrain_real_set_config('splitbrain.${name}', (${value})::text, ${isLocal})`;
const STATEMENT_KEY = 'timestamptz_send(splitbrain_real_statement_timestamp())::text';
const CLOCK = "splitbrain_time(splitbrain_field('clock', 1))";

/**
 * A filter such as `due <= now()` is evaluated for each row, and reading a file takes a hundred times as long as the rest.
 * So the first call keeps its result in a setting that ends with the transaction, and the planner inlines the lookup.
 */
const CACHED_FUNCTIONS = [
  sqlFunction('splitbrain_transaction_start()', 'bigint', 'stable', `${keep('now', TRANSACTION_START)}::bigint`),
  sqlFunction(
    'splitbrain_statement_start()',
    'bigint',
    'stable',
    `${keep('statement', STATEMENT_KEY)}; select ${keep('statement_start', 'splitbrain_session(3)')}::bigint`,
  ),
  sqlFunction('splitbrain_session_number()', 'bigint', 'stable', `${keep('session', 'splitbrain_session(1)')}::bigint`),
  sqlFunction(
    'pg_backend_pid()',
    'int',
    'stable',
    `coalesce(${kept('session')}::int, splitbrain_session_number()::int)`,
  ),
  sqlFunction(
    'now()',
    'timestamptz',
    'stable',
    `splitbrain_time(coalesce(${kept('now')}::bigint, splitbrain_transaction_start()))`,
  ),
  sqlFunction('transaction_timestamp()', 'timestamptz', 'stable', 'now()'),
  sqlFunction(
    'statement_timestamp()',
    'timestamptz',
    'stable',
    `splitbrain_time(case when ${kept('statement')} = ${STATEMENT_KEY}
      then ${kept('statement_start')}::bigint else splitbrain_statement_start() end)`,
  ),
];

/** Each call is a microsecond after the last. The clock's file changes only between steps, so the session counts its calls. */
const CLOCK_TIMESTAMP = `
create function pg_catalog.clock_timestamp() returns timestamptz language plpgsql as $$
declare
  micros bigint := split_part(splitbrain_read('splitbrain/clock'), ' ', 1);
  last bigint[] := ${kept('clock')};
begin
  last := ${keep('clock', 'array[micros, case when last[1] = micros then last[2] + 1 else micros end]', false)};
  raise info using errcode = '${NOTICE.clock}', message = last[2];
  return splitbrain_time(last[2]);
end $$;`;

const REPLACEMENTS = [
  ...CACHED_FUNCTIONS,
  CLOCK_TIMESTAMP,
  sqlFunction('pg_postmaster_start_time()', 'timestamptz', 'stable', "splitbrain_time(splitbrain_field('clock', 2))"),
  sqlFunction('timeofday()', 'text', 'volatile', "to_char(clock_timestamp(), 'Dy Mon DD HH24:MI:SS.US YYYY TZ')"),
  sqlFunction('"current_date"()', 'date', 'stable', 'now()::date'),
  ...KEYWORD_FUNCTIONS,
  ...['timestamp', 'timestamptz'].map((type) =>
    sqlFunction(`age(${type})`, 'interval', 'stable', `age(now()::date::${type}, $1)`).replace(
      'create',
      '$& or replace',
    ),
  ),
  sqlFunction(
    'gen_random_uuid()',
    'uuid',
    'volatile',
    "overlay(overlay(splitbrain_random_hex() placing '4' from 13) placing to_hex(8 + floor(random() * 4)::int) from 17)::uuid",
  ),
  sqlFunction(
    'set_config(text, text, boolean)',
    'text',
    'volatile',
    `case when ${IS_VIRTUAL} then splitbrain_set(lower($1), $2, $3) else splitbrain_real_set_config($1, $2, $3) end`,
  ),
  sqlFunction(
    'current_setting(text, boolean)',
    'text',
    'stable',
    `splitbrain_real_current_setting(case when ${IS_VIRTUAL} then 'splitbrain.' || $1 else $1 end, $2)`,
  ),
  sqlFunction('current_setting(text)', 'text', 'stable', 'current_setting($1, false)'),
  `create function pg_catalog.pg_sleep(seconds float8) returns void language plpgsql strict as $$
  declare
    wakes bigint := splitbrain_session(4);
  begin
    if seconds <= 0 or seconds = 'NaN' then return; end if;
    perform now();
    raise info using errcode = '${NOTICE.sleep}', message = seconds;
    while splitbrain_session(4) = wakes loop perform splitbrain_real_pg_sleep(0.001); end loop;
  end $$;`,
  `create or replace function pg_catalog.pg_sleep_for(interval) returns void language sql
    as $$ select pg_sleep(extract(epoch from ${CLOCK} + $1 - ${CLOCK})::float8) $$;
  create or replace function pg_catalog.pg_sleep_until(timestamptz) returns void language sql
    as $$ select pg_sleep(extract(epoch from $1 - clock_timestamp())::float8) $$;`,
].join('\n');

/** RFC 9562, section 6.2, method 3: the twelve bits after the version hold the fraction of the millisecond. */
const UUID_FUNCTIONS = `
${sqlFunction('uuidv4()', 'uuid', 'volatile', 'gen_random_uuid()')}
create function pg_catalog.uuidv7(shift interval default '0') returns uuid language plpgsql strict as $$
declare
  ticks bigint := floor(extract(epoch from ${CLOCK} + shift) * 4096000);
  last bigint := nullif(current_setting('splitbrain.uuidv7', true), '')::bigint;
begin
  if shift = '0' then
    ticks := greatest(ticks, last + 1);
    perform set_config('splitbrain.uuidv7', ticks::text, false);
  end if;
  return overlay(lpad(to_hex(ticks), 15, '0') placing '7' from 13 for 0) || right(replace(gen_random_uuid()::text, '-', ''), 16);
end $$;`;

const REFUSALS = `
create function pg_catalog.splitbrain_stub(target oid, name text, schema name) returns void language plpgsql as $$
begin
  execute format(
    'create or replace function %I.%I(%s) returns %s language plpgsql as %L', schema, name,
    pg_get_function_arguments(target), pg_get_function_result(target),
    format('begin perform splitbrain_refuse(%L); end', 'the function ' || name));
-- PL/pgSQL rejects a few signatures. Those functions are left without a stub, so calling them fails too.
exception when invalid_function_definition then
end $$;
do $$
declare
  one record;
begin
  for one in select oid, proname from pg_proc where proname ~ '^(${REFUSED_FUNCTIONS})$' order by oid loop
    execute format('alter function %s rename to %I', one.oid::regprocedure, 'splitbrain_real_' || one.proname);
    perform splitbrain_stub(one.oid, one.proname, 'pg_catalog');
  end loop;
  for one in select relname from pg_class where relkind = 'v' and relname ~ '^pg_stat_(${REFUSED_VIEWS})$' order by oid loop
    execute format('alter view pg_catalog.%I rename to %I', one.relname, 'splitbrain_real_' || one.relname);
    execute format(
      'create view pg_catalog.%1$I as select * from %2$I where splitbrain_refuse(%3$L); grant select on %1$I to public',
      one.relname, 'splitbrain_real_' || one.relname, 'the view ' || one.relname);
  end loop;
end $$;`;

/** The functions of an extension are not built in, so they can be replaced without being renamed. */
const EXTENSION_TRIGGER = `
create function pg_catalog.splitbrain_extension() returns event_trigger language plpgsql security definer as $trigger$
declare
  one record;
begin
  perform splitbrain_refuse('the extension ' || extname) from pg_extension where extname ~ '^(${REFUSED_EXTENSIONS})$';
  for one in
    select p.oid, proname, nspname, pronargs from pg_proc p join pg_namespace n on n.oid = pronamespace
    where probin ~ '(^|/)(pgcrypto|uuid-ossp|moddatetime|tablefunc|pg_stat_statements|pg_buffercache)$' order by p.oid
  loop
    if one.proname in ('gen_random_uuid', 'uuid_generate_v4') then
      execute format($$create or replace function %I.%I() returns uuid language sql as 'select pg_catalog.gen_random_uuid()'$$,
        one.nspname, one.proname);
    elsif one.proname = 'gen_random_bytes' then
      execute format($$create or replace function %I.gen_random_bytes(int) returns bytea language sql strict as $body$
        select substr(decode(string_agg(splitbrain_random_hex(), ''), 'hex'), 1, $1) from generate_series(0, $1 / 16) $body$ $$,
        one.nspname);
    elsif one.proname = 'gen_salt' then
      execute format($$create or replace function %I.gen_salt(%s) returns text language sql strict as $body$
        select case when $1 = 'bf' then '$2a$' || lpad(%s::text, 2, '0') || '$' || left(splitbrain_random_hex(), 21) || 'e'
          when $1 = 'md5' then '$1$' || left(splitbrain_random_hex(), 8)
          else splitbrain_refuse('gen_salt for ' || $1)::text end $body$ $$,
        one.nspname, pg_get_function_arguments(one.oid), case one.pronargs when 1 then '6' else '$2' end);
    elsif one.proname = 'moddatetime' then
      execute format($$create or replace function %I.moddatetime() returns trigger language plpgsql as $body$ begin
        if not to_jsonb(new) ? tg_argv[0] then raise triggered_action_exception
          using message = format('"%%s" has no attribute "%%s"', tg_table_name, tg_argv[0]); end if;
        return jsonb_populate_record(new, jsonb_build_object(tg_argv[0], now())); end $body$ $$, one.nspname);
    elsif one.proname = 'normal_rand' then
      execute format($$create or replace function %I.normal_rand(int, float8, float8) returns setof float8 language sql strict as $body$
        select $2 + $3 * sqrt(-2 * ln(1 - random())) * cos(2 * pi() * random()) from generate_series(1, $1) $body$ $$,
        one.nspname);
    elsif one.proname ~ '^(${REFUSED_EXTENSION_FUNCTIONS})$' then
      perform splitbrain_stub(one.oid, one.proname, one.nspname);
    end if;
  end loop;
end $trigger$;
create event trigger splitbrain on ddl_command_end when tag in ('CREATE EXTENSION') execute function splitbrain_extension();`;

/**
 * Returns the SQL that changes a database for programs.
 * @param isFirst true if the catalogs that all databases share must change too
 */
export function catalogChanges(version: number, isFirst = true): string {
  return `
set allow_system_table_mods = on;
do $$
declare
  one record;
begin
  for one in select oid, proname from pg_proc where proname ~ '^(${REPLACED_FUNCTIONS})$' order by oid loop
    execute format('alter function %s rename to %I', one.oid::regprocedure, 'splitbrain_real_' || one.proname);
  end loop;
end $$;
${HELPERS}
${REPLACEMENTS}
${version >= 18 ? UUID_FUNCTIONS : ''}
${version >= 15 && isFirst ? SETTING_GRANTS : ''}
${REFUSALS}
${SESSION_VIEWS}
${EXTENSION_TRIGGER}`;
}
