import type { AnyProtocol } from '../../engine/index.js';
import { protocols } from '../../protocols/built-in.js';
import { definitions } from '../../scenarios/generated/catalogue.js';
import { currentText, type Files } from './checkout.js';

const PROTOCOLS = 'protocols/README.md';
const EXPERIMENTS = 'docs/reference/experiments.md';

/** Adds a row for each protocol and experiment that the manual lacks. Existing rows stay, so they can be reworded. */
export function manualTables(): Files {
  const [protocolsPage, experimentsPage] = [currentText(PROTOCOLS), currentText(EXPERIMENTS)];
  const missing = protocols.filter(({ name }) => !protocolsPage.includes(`\n| [${name}](${name}/README.md) |`));
  const standalone = missing.filter((protocol) => !isComponent(protocol)).map(protocolRow);
  const components = missing.filter(isComponent).map(protocolRow);
  const experiments = definitions
    .filter((definition) => 'run' in definition)
    .filter(({ name }) => !experimentsPage.includes(`\`${name}\``))
    .map(({ name, protocol, summary }) => [`[\`${name}\`](../../protocols/${protocol.name}/README.md)`, summary]);
  return {
    [PROTOCOLS]: withRows(withRows(protocolsPage, 'Protocol', standalone), 'Component', components),
    [EXPERIMENTS]: withRows(experimentsPage, 'Experiment', experiments),
  };
}

function isComponent({ ports = {} }: AnyProtocol): boolean {
  return Object.values(ports).some((port) => port.optional !== true);
}

function protocolRow({ name, summary, invariants = [] }: AnyProtocol): string[] {
  const guarantees = invariants.length === 0 ? '' : `${invariants.map((one) => one.name).join(', ')}. `;
  return [`[${name}](${name}/README.md)`, guarantees + summary];
}

/** Appends rows to the Markdown table whose first column has this heading. */
export function withRows(page: string, heading: string, rows: readonly (readonly string[])[]): string {
  const table = new RegExp(`^\\| ${heading} \\|.*\\n(?:\\|.*\\n)+`, 'm');
  if (!table.test(page))
    throw new Error(`no table starts with "| ${heading} |": update tools/register/manual-tables.ts`);
  const lines = rows.map((cells) => `| ${cells.map((cell) => cell.replaceAll('|', '\\|')).join(' | ')} |\n`);
  return page.replace(table, (existing) => existing + lines.join(''));
}
