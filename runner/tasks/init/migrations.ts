import { basename } from 'node:path';
import { namesIn } from '../../input/files/files.js';
import { POSTGRES } from './backends.js';
import type { Draft } from './draft.js';
import type { Project } from './project.js';
import { runScript, scriptsIn, withScripts } from './start-command.js';
import { drizzleMigrator } from './templates.js';

const MIGRATION_SCRIPT =
  /^((db|database|knex|typeorm|prisma|sequelize|run)[:_-])?migrat(e|ions?)([:_-](run|up|latest|deploy|apply|prod|db))*$/;
const TOOLS = [
  [/^knexfile\./, 'knex migrate:latest'],
  [/^\.sequelizerc$/, 'sequelize-cli db:migrate'],
] as const;
const GO_SCHEMAS = ['migrations', 'db/migrations', 'db/migration', 'sql/schema', 'schema.sql'];
const GO_MIGRATORS = ['github.com/golang-migrate/migrate', 'github.com/pressly/goose', 'github.com/rubenv/sql-migrate'];

/**
 * Adds the steps that create the schema: to PostgreSQL's `init`, or else in front of the start command.
 * @param deployment the command lines with which the project is deployed
 */
export function addMigrations(draft: Draft, deployment: string): void {
  const { project } = draft;
  const started = withScripts(project, draft.commands.at(-1)!);
  const deployed = [...new Set(scriptsIn(project, deployment))].filter(
    (name) => !scriptsIn(project, started).includes(name),
  );
  const names = Object.keys(project.manifest.scripts);
  const script = deployed.find((name) => /migrat/.test(name)) ?? mostSpecific(names);
  const seeds = deployed.filter((name) => /seed/.test(name) && name !== script);
  const schema = /migrat/.test(started) ? undefined : schemaStep(draft, script && runScript(script));
  const steps = [...(schema === undefined ? [] : [schema]), ...seeds.map(runScript)];
  const options = draft.find(POSTGRES)?.options;
  if (options === undefined) draft.commands.splice(-1, 0, ...steps);
  else if (steps.length > 0) options.init = [...new Set([...(options.init ?? []), ...steps])];
  const unused = names.find((name) => /^(db:)?seed(:run)?$/.test(name));
  if (seeds.length === 0 && unused !== undefined)
    draft.notes.push(`If requests need the data of "${runScript(unused)}", add that command after the migrations.`);
}

/** Adds a Go module's SQL files to PostgreSQL's `init`, unless the program has a library with which it applies them. */
export function addGoMigrations(draft: Draft): void {
  const options = draft.find(POSTGRES)?.options;
  const sql = GO_SCHEMAS.find((path) => draft.project.has(path));
  if (options === undefined || sql === undefined || draft.project.uses(...GO_MIGRATORS)) return;
  const hasSchema = options.init?.some((step) => !draft.files.has(basename(step)));
  if (!hasSchema) options.init = [...(options.init ?? []), draft.pathTo(sql)];
}

/** Prefers `migrate:up` to `migrate`, which is then often the bare tool. */
function mostSpecific(names: readonly string[]): string | undefined {
  const matching = names.filter((name) => MIGRATION_SCRIPT.test(name));
  return (
    matching.find((name) => /(run|latest|deploy)$/.test(name)) ??
    matching.find((name) => name.endsWith('up')) ??
    matching[0]
  );
}

function schemaStep(draft: Draft, command: string | undefined): string | undefined {
  const { project } = draft;
  const text = withScripts(project, command ?? '').trim();
  if (/(node-pg-migrate|db-migrate)$/.test(text)) return `${command} -- up`;
  // These tools are native executables or start one, but their migrations are plain SQL.
  if (command !== undefined && !/\b(drizzle-kit|prisma|dbmate|goose|flyway|psql)\s/.test(text)) return command;
  const drizzle = drizzleFolder(project);
  const tool = TOOLS.find(([file]) => namesIn(project.folder).some((name) => file.test(name)))?.[1];
  if (draft.find(POSTGRES) !== undefined) {
    const named = command === undefined ? [] : [/[\w./-]+\.sql\b/.exec(text)?.[0], 'db/migrations', 'migrations'];
    const sql = [drizzle, 'prisma/migrations', ...named].find((path) => path !== undefined && project.has(path));
    return sql === undefined ? (command ?? tool) : draft.pathTo(sql);
  }
  const [variable] = [...draft.variables].find(([, value]) => /^file:|\.(db|sqlite3?)$/.test(value)) ?? [];
  if (drizzle === undefined || variable === undefined) return command ?? tool;
  const driver = project.uses('better-sqlite3') ? 'better-sqlite3' : 'libsql';
  draft.files.set('migrate.mjs', drizzleMigrator(driver, variable, draft.pathTo(drizzle)));
  return './migrate.mjs';
}

function drizzleFolder(project: Project): string | undefined {
  const config = namesIn(project.folder).find((name) => name.startsWith('drizzle.config.'));
  const folder = config && (/\bout["']?\s*:\s*["'`]([^"'`]+)/.exec(project.text(config))?.[1] ?? 'drizzle');
  return folder !== undefined && project.has(folder) ? folder : undefined;
}
