import { join, relative } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { UsageError } from '../../../../../base/errors.js';
import { filesOfFolder, upSection } from '../../../../../programs/web/services/postgres/init/migrations.js';
import { PsqlScanner } from '../../../../../programs/web/services/postgres/init/psql-scanner.js';
import { ScriptRun } from '../../../../../programs/web/services/postgres/init/run-script.js';
import { rewrite } from '../../../../../programs/web/services/postgres/sql/rewrite.js';
import type { SourceText } from '../../../../../programs/shell/source.js';
import { folderWith } from '../../../programs.js';

test.each<[string, string, string, Record<string, string>?]>([
  ['golang-migrate and sqlx', '2_a.up 10_b.up', '2_a.down 10_b.down'],
  ['Diesel, Hasura and Prisma', '1_a/up 2_cool_down/migration', '1_a/down'],
  ['db-migrate, Postgrator and yoyo', '1-a-up 2.do.b 3_c 4_cool_down', '1-a-down 2.undo.b 3_c.rollback down/5'],
  ['Flyway', 'beforeMigrate z/V1__a V1.1__b V1_2__c V1.10__d V2__cool_down R__a afterMigrate', 'U1__a afterClean'],
  ['a baseline of Flyway', 'B2__a V3__c', 'B1__a V1__a V2__b'],
  ['Drizzle', '1_b 1_a', '0_c', { 'meta/_journal.json': '{"entries": [{"tag": "1_b"}, {"tag": "1_a"}]}' }],
  [
    'Sqitch',
    'deploy/b@v1 deploy/a deploy/b',
    'revert/a verify/a',
    { 'sqitch.plan': '%project=p\nb x\na x\n@v1 x\nb x' },
  ],
  ['Docker', '10 2.sh 3', 'parts/a', { '2.sh': 'createdb a', '4.sh': 'apt-get update' }],
  ['includes', 'main', 'a/b', { 'main.sql': '\\ir a/b.sql' }],
])('the files of %s', (_, run, skipped, more = {}) => {
  const names = (list: string): string[] =>
    list.split(' ').map((name) => (name.endsWith('.sh') ? name : `${name}.sql`));
  const files = { ...Object.fromEntries(names(`${run} ${skipped}`).map((name) => [name, ''])), ...more };
  const folder = join(
    folderWith(Object.fromEntries(Object.entries(files).map(([name, text]) => [`db/${name}`, text]))),
    'db',
  );
  expect(filesOfFolder(folder).map((file) => relative(folder, file))).toEqual(names(run));
});

test.each([
  '-- migrate:up transaction:false\na;\n-- migrate:down\nx;\n-- migrate:up\nb;',
  '-- +goose Up\n-- +goose StatementBegin\na\n-- +goose StatementEnd\nb;\n-- +goose Down\nx;',
  '-- +migrate Down\nx;\n-- +migrate Up\na; b;',
  '-- Up Migration\na; b;\n-- Down Migration\nx;',
  '---\n-- Up\na; b;\n-- Down\nx;',
  'a;\n-- up\n-- down\nb;',
  '# --- !Ups\na; b;\n# --- !Downs\nx;',
  'a; b;\n---- create above / drop below ----\nx;',
  'a--> statement-breakpoint\n-- down migrations are elsewhere\n-- down\nb',
])('the up section of %j', (text) => {
  expect(rewrite(upSection(text)).statements.map(({ text }) => text)).toEqual(['a', 'b']);
});

function outputOf(text: string): string {
  const output: SourceText[] = [];
  new ScriptRun({ file: 'a', line: 1, text }, { base: '.', env: { x: '1 2' } }).run(output);
  return output
    .map((piece) => piece.text)
    .join('')
    .trimEnd();
}

test.each([
  ['for i in {1..2}; do echo $i; done', '1\n2'],
  ["printf '%s;' a b", 'a;b;'],
  ['echo "-x y" z', '-x y z'],
  ['set -e; false; echo on', ''],
  ['cd none && echo in', ''],
  ['echo $(x=3); echo $x', '\n1 2'],
  ['cat <<-E\n\t\\$a\n\tE', '$a'],
  ["cat <<-E\n\t'^a$' $x\t\\$\n\tb\n\tE", "'^a$' 1 2\t$\nb"],
  ["cat <<'E'\n$x \\$\nE", '$x \\$'],
  ['cat <<E\n${a:=1}\nE\n: <<E\n${b:=2}\nE\necho $a$b', '1\n2'],
  ['echo a[$x] ${x// /,}', 'a[1 2] 1,2'],
  ['[[ -z $x || ! $x == "1 2" ]] && echo no || echo $?', '1'],
])('the output of the shell script %j', (text, output) => {
  expect(outputOf(text)).toBe(output);
});

test.each([
  '\necho $(if)',
  '\necho `echo \\`nope\\``',
  '\necho ${x:1}',
  '\ncd /none',
  '\necho {a}b,c}',
  'f() { local a; g; }\ng() { unset a; }; f',
  '\necho {1..99999999}',
  '\nwhile :; do x=$x$x; done',
  '\nf() { f; }; f',
  '{ :\n} >a',
  '\n>a',
  '\n: &',
  'cat <<E\n$$\nE',
])('the shell script %j has an error in line 2', (text) => {
  expect(() => outputOf(text)).toThrow('a:2: ');
});

async function fuzz(pieces: string, parse: (text: string) => void): Promise<void> {
  const texts = fc.array(fc.constantFrom(' ', '\n', ...pieces.split(',')), { maxLength: 14 });
  const property = fc.property(texts, (parts) => {
    try {
      parse(parts.join(''));
    } catch (error) {
      if (!(error instanceof UsageError) || !/a:\d+: /.test(error.message)) throw error;
    }
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
}

test('any shell script ends, or is an error with a line', async () => {
  const base = folderWith({});
  await fuzz(
    'echo ,a,a=,$,${,$(,),},{ ,a() ,",\',`,\\,<<,>,|,&,;,#,if ,then ,fi,for a in ,do ,done,:-,*,[ , ],\r',
    (text) => new ScriptRun({ file: join(base, 'a'), line: 1, text }, { base, env: {} }).run([]),
  );
});

test('any script of psql is scanned to its end, or is an error with a line', async () => {
  await fuzz('\\,\\set ,\\copy,\\.,:,a,{?a},\',",`,$$,;,(,/*,--,\r', (text) => {
    const host = { variables: new Map([['a', '']]), isActive: () => true, substitute: () => '' };
    const scanner = new PsqlScanner({ file: 'a', line: 1, text }, host);
    for (let count = 0; scanner.next() !== undefined; count++) expect(count).toBeLessThan(text.length);
  });
});
