import { mutantsIn, type Mutant } from './harness/mutant.js';

const CERTIFICATE = 'tests/checkers/linearizability/certificate.test.ts';

const mutant = mutantsIn('checkers/linearizability', CERTIFICATE);
const model = mutantsIn('checkers/models', CERTIFICATE);
const monitor = mutantsIn('checkers/monitors', 'tests/checkers/monitors/monitors.slow.test.ts');

export const mutants: readonly Mutant[] = [
  mutant('lacks-one', 'certificate', 'return lost && `', 'return undefined && `'),
  mutant('against-time', 'certificate', 'if (one.return < latestCall)', 'if (false)'),
  mutant('does-not-fit', 'certificate', 'if (illegal !== undefined)', 'if (false)'),
  mutant(
    'there-twice',
    'certificate',
    'if (one === undefined) return `operation ${id} is unknown or appears twice`;',
    'if (one === undefined) continue;',
  ),
  model('left-out', 'omittable', 'if (omitted.some((one) => !spare.has(one))) return undefined;', ''),
  mutant('of-another-key', 'certificate', 'keys.every(({ key }, i) => sameValue(key, parts[i]!.key))', 'true'),
  mutant('lacks-a-key', 'certificate', "proved < (verdict === 'ok' ? keys.length : 1)", 'false'),
  mutant('part-fits', 'certificate', "return 'the evidence is linearizable';", 'return undefined;'),
  mutant('part-after-the-cut', 'certificate', '(left[0]?.return ?? Infinity) > evidence.cut', 'left.length === 0'),
  mutant('part-against-time', 'certificate', 'nextSteps(model, left)', 'left.slice(0, 1)'),
  mutant('part-too-large', 'certificate', 'if (reached.size > most) return TOO_LARGE;', ''),
  model('part-of-another-history', 'omittable', 'if (kept.length !== part.length + free.length) return undefined;', ''),
  model('part-with-other-answers', 'omittable', 'sameValue(told(one), told(shown))', 'true'),
  model('part-counts-answers-taken-back', 'omittable', '(isFree.has(one.id) ? unanswered(one) : one)', 'one'),
  mutant(
    'evidence-from-what-is-none',
    'evidence',
    'const claim = confirmed(trial, part ?? operations, operations, Infinity);',
    'const claim = { part: part ?? operations, free: [] };',
  ),
  mutant(
    'evidence-without-what-was-read',
    'minimise',
    'return trial.violated({ part, free: stay }, cut) === true ? stay : free;',
    'return stay;',
  ),
  monitor(
    'shown-of-ranks-without-what-sets-them-apart',
    'ranks',
    'latest, behind as Operation, ...reason',
    'latest, ...reason',
  ),
  monitor(
    'shown-of-a-lease-without-who-saw-it',
    'lease',
    'return [write, operation, first];',
    'return [write, operation];',
  ),
  monitor(
    'shown-of-appends-without-these',
    'append-list',
    ', ...appendsThatDiffer(items, longest.items, appends));',
    ');',
  ),
  monitor('shown-of-a-set-without-what-was-read-twice', 'grow-only-set', 'part: [add, operation]', 'part: [operation]'),
  monitor(
    'shown-of-a-set-without-what-one-lacks',
    'grow-only-set',
    'part: [...adds, before.operation, operation]',
    'part: [before.operation, operation]',
  ),
];
