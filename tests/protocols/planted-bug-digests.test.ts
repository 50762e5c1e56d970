import { expect, it } from 'vitest';
import { plantedBugDigests } from '../../tools/register/planted-bug-digests.js';

/*
 * Stored traces of failing runs can be replayed only as long as these digests stay the same. A digest covers which
 * property was violated, where and when, but not the message, so rewording an invariant does not affect this test.
 */
it('runs that show a planted bug keep their digests (-u updates them after an intended change)', async () => {
  await expect(plantedBugDigests()).toMatchFileSnapshot('../golden/planted-bugs.json');
});
