import { DATABASE } from './real/catalog.js';
import type { RunningCluster } from './real/running-cluster.js';
import { isTemplate, TEMPLATE } from './sql/create-database.js';
import type { Refusal } from './sql/refusals.js';

/** Returns the database in which `init` starts. */
export function mainDatabase(databases: readonly string[], declared: string | undefined): string {
  return declared !== undefined && databases.includes(declared) ? declared : databases[0]!;
}

/**
 * Decides which database a connection reaches. With the option `database`, names mean what they do on a real server.
 * Without it, the scenario has not said which databases exist, so every name must lead somewhere.
 */
export class DatabaseNames {
  private isMainUsed = false;
  /** The first name for the main database that is not a client's default. */
  private alias: string | undefined;

  /**
   * @param isShared true if an unknown name reaches the main database, because `init` has put a schema there
   * @param renames false for a server that replicates, because a standby could not rename or create a database
   */
  constructor(
    private readonly declared: string | undefined,
    private isShared: boolean,
    private readonly renames: boolean,
    private readonly hasObjects: (database: string) => boolean,
  ) {}

  /** Returns the database for the real connection, after renaming or creating it if necessary. */
  resolve(cluster: RunningCluster, name: string, user: string): { database: string; isMain: boolean } | Refusal {
    if (this.renames && isTemplate(name)) {
      cluster.provideTemplate();
      return { database: TEMPLATE, isMain: false };
    }
    const databases = cluster.databases();
    const main = mainDatabase(databases, this.declared);
    const exists = databases.includes(name);
    if (exists ? name !== main : !this.leadsToMain(name, user, main)) {
      if (!exists && (this.declared === undefined || name === DATABASE)) cluster.createDatabase(name);
      return { database: name, isMain: false };
    }
    if (name !== DATABASE && name !== user && this.isSecondAlias(name)) {
      const what = `a second name (${name}, after ${this.alias}) for the database of init`;
      return { what, advice: 'name that database with the option database, and create the other one in init' };
    }
    this.isMainUsed = true;
    if (exists || main !== DATABASE || !this.renames) return { database: main, isMain: true };
    cluster.renameDatabase(main, name);
    return { database: name, isMain: true };
  }

  /** True if a name that no database has stands for the main database. */
  private leadsToMain(name: string, user: string, main: string): boolean {
    const isUnnamed = main === DATABASE;
    // The default name is that of the user. Programs that name no database expect to see each other's tables.
    if (name === user && isUnnamed && this.isMainUsed) this.isShared ||= this.hasObjects(main);
    return this.declared === undefined && (this.isShared || (isUnnamed && !this.isMainUsed));
  }

  private isSecondAlias(name: string): boolean {
    this.alias ??= name;
    return this.alias !== name;
  }
}
