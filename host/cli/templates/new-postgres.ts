import { readFileSync } from 'node:fs';
import { PACKAGE_URL } from '../../../base/node/package-root.js';

const EXAMPLES = new URL('examples/programs/postgres/', PACKAGE_URL);

/** Returns the files of a new project that uses PostgreSQL, by name. They are those of the lost-update example. */
export function newPostgresFiles(name: string): Readonly<Record<string, string>> {
  const example = (file: string): string => readFileSync(new URL(file, EXAMPLES), 'utf8');
  return {
    'server.js': example('lost-update/server.js'),
    'client.js': example('lost-update/client.js'),
    'schema.sql': example('lost-update/schema.sql'),
    'scenario.yaml': example('lost-update/scenario.yaml').replace(/^name: .*/, `name: ${name}`),
    'package.json': example('package.json'),
    'README.md': readmeFile(name),
  };
}

function readmeFile(name: string): string {
  return `# ${name}

Two HTTP servers add deposits to an account in PostgreSQL, and they have a concurrency bug. PostgreSQL must be
installed, but need not be running: splitbrain starts a private server.

    npm install --prefix ${name}
    npx splitbrain fuzz ${name}/scenario.yaml

| File | Contents |
| --- | --- |
| \`server.js\` | the program that the nodes \`web1\` and \`web2\` run |
| \`client.js\` | one function for each operation |
| \`schema.sql\` | the state in which each run starts |
| \`scenario.yaml\` | the nodes, the workload, and a query that must return no rows |

Two transactions can read the same balance, so that one overwrites the deposit of the other. \`SELECT … FOR UPDATE\`
makes the second one wait:

    npx splitbrain fuzz ${name}/scenario.yaml --set options.FOR_UPDATE=true --runs 50
`;
}
