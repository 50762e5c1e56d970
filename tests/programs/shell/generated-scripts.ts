// Random scripts for a real shell. They are harmless: the names of commands are fixed, output goes only to pipes and
// /dev/null, every loop ends, and the only change is the folder `new` below the working directory.

import * as fc from 'fast-check';

type Text = fc.Arbitrary<string>;

/** The files that the scripts expect in their working directory. */
export const FILES = { 'a.sql': 'one\ntwo words\n', 'b.sql': 'no line break', '.hidden': '', 'sub/c.txt': 'a,b\n' };

const PRELUDE = `A=' a  b '; B=x,y,,z; E=; N=7; G='*.sql'; P=sub/c.tar.gz; unset U; f() { echo "f$#" "$@"; }\n`;

/** Picks one of the alternatives, which are separated by two spaces or a line break. */
const pick = (list: string): Text => fc.constantFrom(...list.trim().split(/\s{2,}|\n/));
const many = (unit: Text, separator: string, maxLength: number, minLength = 1): Text =>
  fc.array(unit, { minLength, maxLength }).map((parts) => parts.join(separator));
const template = (strings: TemplateStringsArray, ...parts: Text[]): Text =>
  fc.tuple(...parts).map((values) => String.raw({ raw: strings }, ...values));
const mostly = (usual: Text, rare: Text): Text =>
  fc.oneof({ arbitrary: usual, weight: 30 }, { arbitrary: rare, weight: 1 });
/** `§` stands for `$`, and `´` for a backquote, which a template would interpret. */
const shell = (text: Text): Text => text.map((one) => one.replaceAll('§', '$').replaceAll('´', '`'));

const expansion = mostly(
  pick(
    String.raw`
    §A  §B  §E  §U  §N  §G  §{P}  §?  §#  §1  §@  §*  §{#A}  §{U:-u v}  §{E-u}  §{E:-"q  §N"}  §{A:+y}  §{U+y}  §{U:-'s'}
    §{E:=new}  §{U:-§{E:-§B}}  §{A:?}  §{P%.*}  §{P%%.*}  §{P#*/}  §{P##*.}  §{B%,[xz]}  §{P#"§G"}  §{U:-a\ b}  §{U:-*.sql}
    §(echo §A)  §(false)  §(f 1; exit 3)  ´echo §N´  §((N + 1))  §((§N * -2 / (1 + 2) % 3))  §(N=1; echo §N)`.replace(
      '"q  ',
      '"q ',
    ),
  ),
  pick(
    String.raw`§{B//,/ }  §{B/,*}  §{B//?/.}  §{P^^}  §{P:1:2}  §{!A}  §{U?}  §((N++))  §((010))  §{B//,/&}  §§  §!  §RANDOM  §(<a.sql)`,
  ),
);
const plain = mostly(
  pick(
    String.raw`a  b  1  -n  -e  -x  %s  ,  =  .sql  *  ?.sql  [ab]*  s*/*  [!a].sql  [x  \*  \\  \§  ''  ""  'a b'  'x\ty\n'  "\a\§\\"  '\0101'`,
  ),
  pick(
    String.raw`{1..3}  {2..0}  {a,b}  {,x}  {§N,b}  {x}  {a..c}  {1..5..2}  {a,{b,c}}  §'a\tb'  ~  '\c'  '\x41'  [[:alpha:]]*  .[h]*`,
  ),
);
const word = many(fc.oneof(plain, expansion, template`"${many(fc.oneof(expansion, pick("a  '  *")), ' ', 2)}"`), '', 2);
const words = many(word, ' ', 3, 0);

const format = mostly(
  many(pick(String.raw`%s  %s  <%s>  %5s  %-3s|  %.2s  %%  \n  \t  \\  \101  \q  a`), '', 4),
  pick(String.raw`%b  %q  %x  %c  %5.1f  %  -v  %*s  \u00e9`),
);
const number = mostly(pick('1  7  10  -3  §N  "§E"  §?'), pick('07  x  §E  +7'));
const path = pick('a.sql  sub  sub/  sub/c.txt  .hidden  none  new  new/a  ""  a.sql/');
const comparison = fc.oneof(
  template`${word} ${pick('=  !=')} ${word}`,
  template`${number} ${pick('-eq  -ne  -lt  -le  -gt  -ge')} ${number}`,
  template`${pick('-n  -z  ! -z')} ${word}`,
  template`${pick('-e  -f  -d  -s  -r  ! -d')} ${path}`,
);
const filter = mostly(
  pick(String.raw`
    cat  cat - a.sql  grep a  grep -q 1  grep -v o  grep -c .  grep -w a  grep -x a  grep -i A  grep '^a'  grep -F .  grep 'b§'
    tr , ' '  tr ',' '\n'  tr a-c A-C  tr -d ' '  tr ab x  tr '[:lower:]' '[:upper:]'  tr -d '[:space:]'  { cat; cat; }  N=0`),
  pick(String.raw`cat -n  grep -o a  grep 'a*'  tr -s a  sort  tr -c a b`),
);
const document = many(
  fc.oneof(expansion, pick(String.raw`a  '  "  \§  \\  \"  {1,2}  *  ~`), fc.constantFrom('\n', '\n\t', '\\\n', ' ')),
  '',
  6,
);

const simple = fc.oneof(
  template`echo ${words}`,
  template`echo ${pick('-n  -e  -ne  -E  --')} ${words}`,
  template`printf '<%s>' ${words}`,
  template`printf '${format}' ${words}`,
  template`printf '${pick(String.raw`%d  %03d  %-3d|  %3i\n  %d %d`)}' ${many(number, ' ', 3)}`,
  template`${pick('A  E  N  U  export U  A=1 U')}=${word}`,
  template`${pick('f  N=2 f  set --  :')} ${words}`,
  template`${pick('basename  dirname')} ${fc.oneof(path, pick('§P  /  //a//  "§P" .gz  .sql .sql'))}`,
  template`[ ${comparison} ]`,
  mostly(template`test ${comparison}`, template`[[ ${comparison} ]]`),
  template`${pick('mkdir  mkdir -p')} ${pick('new  new/a  new/a/b/  new new')}`,
  pick(`true  false  false  echo §?  shift  unset N  seq 3  seq -1 1  cat a.sql b.sql  cd sub  cd none  cd new  cat <a.sql
    set -e  set -e  set +e  set -f  IFS=,  IFS=', '  IFS=  echo a >&2  echo a >/dev/null 2>&1  { echo a >&2; } 2>&1`),
  mostly(
    pick('(exit 3)  (set -e; false; echo on)  N=§(false)'),
    pick('exit 4  exit  set -u  set -o pipefail  A+=1  cat <<<§A  mkdir -m 700 new  set -n  trap : 0  readonly N'),
  ),
);

const { list } = fc.letrec<Record<'list' | 'command' | 'compound', string>>((tie) => {
  const [inner, command] = [tie('list'), tie('command')];
  return {
    list: many(command, '\n', 3),
    command: fc.oneof({ maxDepth: 2 }, { arbitrary: simple, weight: 3 }, { arbitrary: tie('compound'), weight: 2 }),
    compound: fc.oneof(
      template`${simple} ${pick('&&  ||')} ${simple} ${pick('&&  ||')} ${command}`,
      template`! ${simple}`,
      // Whether a writer gets SIGPIPE is a race, so a filter always reads all its input.
      template`{ ${inner}\n} | { cat; } | { ${filter}; cat >/dev/null; }`,
      template`echo ${words} | ${filter.filter((one) => one !== 'N=0')}`,
      template`( ${inner}\n)`,
      template`A=§( ${inner}\n); echo "§? §A"`,
      template`if ${command}\nthen ${inner}\nelif ${simple}\nthen echo elif\nelse ${inner}\nfi`,
      template`for i in ${words}; do echo "[§i]"; ${command}\n${pick(':  :  break  continue  false')}\necho end; done`,
      template`(k=0; ${pick('while [ §k -lt 2 ]  until [ §k = 2 ]')}; do k=§((k + 1)); ${simple}\ndone)`,
      template`case ${word} in ${word}) echo first;; a*|*[0-9]) ${simple};; esac`,
      template`g() { local N=§1 E; ${simple}\n${pick(':  return  return 2  false')}\n}; g ${words}; echo "§? §N §E"`,
      template`{ cat <<${pick(`END  -END  'END'`)}\n${document}.\nEND\n}`,
    ),
  };
});

export const scripts: Text = shell(many(list, '\n', 2)).map((text) => `${PRELUDE}${text}\n`);
