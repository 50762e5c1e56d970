import { join } from 'node:path';
import { editOf, prologues, type OverlayEdit } from '../overlay-edit.js';
import { applyEdit } from '../overlay.js';

/** A test's status, as the package testing reports it. A `group` has passed, but its subtests have done the work. */
export type TestEvent =
  | 'start'
  | 'pause'
  | 'log'
  | 'printed'
  | 'fail'
  | 'panic'
  | 'timeout'
  | 'pass'
  | 'skip'
  | 'group';

/** Added to package testing. Reading its output instead would mistake what a test prints for a result. */
const HOOKS = `package testing

import (
	"strings"
	"unsafe"
)

//go:wasmimport splitbrain test_event
//go:noescape
func testEvent(fields unsafe.Pointer, size uint32)

func notifyHost(event, name, text string) {
	fields := event + "\\x00" + name + "\\x00" + text
	testEvent(unsafe.Pointer(unsafe.StringData(fields)), uint32(len(fields)))
}

func (c *common) notifyLog(text string) {
	if c.chatty == nil {
		notifyHost("log", c.name, text)
	} else {
		notifyHost("printed", c.name, text)
	}
}

func (c *common) notifyEnd() {
	if c.Skipped() {
		notifyHost("skip", c.name, "")
	} else if c.hasSub.Load() {
		notifyHost("group", c.name, "")
	} else {
		notifyHost("pass", c.name, "")
	}
}

func (eg *InternalExample) notifyEnd(passed *bool, stdout string) {
	if *passed {
		notifyHost("pass", eg.Name, "")
		return
	}
	notifyHost("printed", eg.Name, "got: "+strings.TrimSpace(stdout)+"; want: "+eg.Output)
	notifyHost("fail", eg.Name, "")
}
`;

const EDITS: readonly OverlayEdit[] = [
  ...prologues('testing/testing', {
    tRunner: 'notifyHost("start", t.name, "")',
    runningList: 'notifyHost("timeout", "", "")',
    [method('T', 'Parallel')]: 'notifyHost("pause", t.name, ""); defer notifyHost("start", t.name, "")',
    [method('T', 'report')]: 't.notifyEnd()',
    [method('common', 'log')]: 'c.notifyLog(s)',
    [method('common', 'Fail')]: 'notifyHost("fail", c.name, "")',
  }),
  editOf('testing/testing', /doPanic := func\(err any\) \{/, '$& notifyHost("panic", t.name, "");'),
  editOf('testing/fuzz', /doPanic := func\(err any\) \{/, '$& notifyHost("panic", f.name, "");'),
  editOf('testing/example', /^(\t\t)(if !runExample\(eg\) \{)/m, '$1notifyHost("start", eg.Name, ""); $2'),
  editOf(
    'testing/example',
    /^func \(eg \*InternalExample\) processRunResult\(.*\{$/m,
    '$& if recovered == nil { defer eg.notifyEnd(&passed, stdout) };',
  ),
];

/** Changes whenever the edits do, for the keys of cached builds. */
export const TESTING_RECIPE = [HOOKS, ...EDITS.flat()].map(String);

/**
 * Adds the edits of package testing to an overlay. Returns false if the package is not as expected.
 * @param source the folder of the standard library
 */
export function addTestingHooks(source: string, overlay: Map<string, string>): boolean {
  overlay.set(join(source, 'testing', 'splitbrain.go'), HOOKS);
  return EDITS.every((edit) => applyEdit(edit, source, overlay));
}

function method(type: string, name: string): string {
  return String.raw`\(\w \*${type}\) ${name}`;
}
