package main

import (
	"encoding/json"
	"io"
	"strings"
	"testing"
)

func TestCrashThatIsFiledUnderAnotherTestIsShown(t *testing.T) {
	crash := event{Action: "output", Test: "TestOther", Output: "panic: the cause\n"}
	for name, events := range map[string][]event{
		"passed": {{Action: "output", Test: "TestOther", Output: "--- PASS: TestOther (0.00s)\n"}, crash, {Action: "pass", Test: "TestOther"}},
		"paused": {{Action: "pause", Test: "TestOther"}, crash},
	} {
		r := newResults(io.Discard).readerFor(job{})
		for _, e := range append(events, event{Action: "run", Test: "TestBusy"}, event{Action: "fail"}) {
			e.Package = module + "/p"
			line, err := json.Marshal(e)
			if err != nil {
				t.Fatal(err)
			}
			r.take(line)
		}
		var end strings.Builder
		r.printFailures(&end, "")
		if got := end.String(); !strings.Contains(got, crash.Output) || !strings.Contains(got, "TestBusy") || strings.Contains(got, "TestOther") {
			t.Errorf("%s: the run ends with%s", name, got)
		}
	}
}
