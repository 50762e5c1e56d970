import { join } from 'node:path';
import { editOf, prologues, type OverlayEdit } from '../overlay-edit.js';
import { applyEdit } from '../overlay.js';

/** A test's status, as the package testing reports it. A `group` has passed, but its subtests have done the work. */
export type TestEvent =
  | 'planned'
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

/** The results of the import `test_settle`. */
export const SETTLING_ACTIONS = { exit: 0, pause: 1, collect: 2 } as const;

/** Also added to package testing, in a module that has the edits of `host-overlay.ts`. */
const SETTLING_HOOKS = `package testing

import (
	"os"
	"sync"
	"time"
	_ "unsafe"
)

//go:wasmimport splitbrain test_settle
func testSettle(hasTimers uint32) uint32

//go:wasmimport splitbrain test_lock
func testLock(event, address uint32)

//go:linkname hasTimers runtime.splitbrainHasTimers
func hasTimers() bool

//go:linkname findLeaks runtime.splitbrainFindLeaks
func findLeaks()

func init() { sync.SplitbrainOnLock = func(event, address uint32) { testLock(event, address) } }

func (m *M) notifyPlan() {
	matcher := newMatcher(m.deps.MatchString, *match, "-test.run", *skip)
	notify := func(name string) {
		if _, matches, _ := matcher.fullName(nil, name); matches {
			notifyHost("planned", name, "")
		}
	}
	for _, test := range m.tests {
		notify(test.Name)
	}
	for _, example := range m.examples {
		notify(example.Name)
	}
}

// Goroutines settle at the exit, because TestMain may still stop some of them after the tests.
func settleAtExit() { os.SplitbrainBeforeExit = settle }

func settle(status int) {
	os.SplitbrainBeforeExit = nil
	for pause := time.Millisecond; status == 0; {
		var timers uint32
		if hasTimers() {
			timers = 1
		}
		switch testSettle(timers) {
		case ${SETTLING_ACTIONS.exit}:
			return
		case ${SETTLING_ACTIONS.collect}:
			findLeaks()
		case ${SETTLING_ACTIONS.pause}:
			time.Sleep(pause)
			pause = min(2*pause, time.Minute)
		}
	}
}
`;

const SETTLING_EDIT = editOf(
  'testing/testing',
  /deadline := m\.startAlarm\(\)$/m,
  '$&; m.notifyPlan(); defer settleAtExit()',
);

export const SETTLING_RECIPE = [SETTLING_HOOKS, ...SETTLING_EDIT].map(String);

/** Like `addTestingHooks`, for the hooks that let goroutines settle after the tests. */
export function addSettlingHooks(source: string, overlay: Map<string, string>): boolean {
  overlay.set(join(source, 'testing', 'splitbrain_settling.go'), SETTLING_HOOKS);
  return applyEdit(SETTLING_EDIT, source, overlay);
}

function method(type: string, name: string): string {
  return String.raw`\(\w \*${type}\) ${name}`;
}
