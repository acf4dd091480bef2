package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// inModule changes to a new module with the given files.
func inModule(t *testing.T, files map[string]string) {
	t.Helper()
	dir := t.TempDir()
	files["go.mod"] = "module " + module + "\n\ngo 1.27\n"
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	t.Chdir(dir)
}

const plainTests = `package p

import (
	"fmt"
	"testing"
)

func TestMain(m *testing.M)      { fmt.Println("the log of a lab"); m.Run() }
func TestGood(t *testing.T)      { t.Log("chatter"); t.Run("part", func(*testing.T) {}) }
func Testify(t *testing.T)       {}
func FuzzBytes(f *testing.F)     { f.Fuzz(func(*testing.T, []byte) {}) }
func BenchmarkAll(b *testing.B)  {}
func Example()                   { fmt.Println("seen") // Output: seen
}
func Example_silent()       { // Output:
}
func Example_notRun()            { fmt.Println("never") }
`

func TestSource(t *testing.T) {
	test := func(tag, name string) string {
		return "//go:build " + tag + "\n\npackage p\nimport \"testing\"\nfunc " + name + "(t *testing.T) {}\n"
	}
	inModule(t, map[string]string{
		"top_test.go":                  test("linux", "TestTop"),
		"a/p/plain_test.go":            plainTests,
		"a/p/lab_test.go":              test("lab", "TestLabUp"),
		"a/p/testdata/ignored_test.go": "no Go at all",
		"a/p/_ignored/ignored_test.go": "no Go at all",
		"a/p/not_a_test.go.go":         "package p\nimport \"testing\"\nfunc TestNothing(t *testing.T) {}\n",
		"b/mistyped_test.go":           test("labb", "TestLost"),
		"b/more_test.go":               test("lab", "TestLabMore"),
		"c/soak_test.go":               test("soak", "TestSoakAll"),
		"c/c.go":                       "package c\nfunc f() { go f() }\n",
		"d/d.go":                       "package d\nimport \"sync\"\nvar m sync.Mutex\n",
		"d/d_test.go":                  "package d\nfunc f() { go f() }\n",
		"e/e.go":                       "package e\nimport \"sync\"\nvar once sync.Once\n",
		"f/f_test.go":                  "package f\nfunc f() { go f() }\n",
	})
	s, err := read(".")
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, d := range s.tests {
		got = append(got, fmt.Sprint(d, " ", []string{plain: "plain", lab: "lab", soak: "soak"}[d.kind]))
	}
	slices.Sort(got)
	for _, c := range []struct {
		what      string
		got, want []string
	}{
		{"tests", got, []string{
			"..TestTop plain", "a/p.Example plain", "a/p.Example_silent plain", "a/p.FuzzBytes plain", "a/p.TestGood plain", "a/p.TestLabUp lab",
			"b.TestLabMore lab", "b.TestLost lab", "c.TestSoakAll soak",
		}},
		{"labs", packagesOf(s.declared(lab)), []string{"a/p", "b"}},
		{"labs of a soak test", packagesOf(s.declared(lab, soak)), []string{"a/p", "b", "c"}},
	} {
		if !slices.Equal(c.got, c.want) {
			t.Errorf("%s: got  %q\nwant %q", c.what, c.got, c.want)
		}
	}
	others, racing := split([]string{".", "c", "d", "e", "f"}, s.racing)
	if !slices.Equal(racing, []string{"c", "d"}) {
		t.Errorf("with the race detector %q, without %q", racing, others)
	}
}

func TestTablesMatchTheSource(t *testing.T) {
	s, err := read("../../..")
	if err != nil {
		t.Fatal(err)
	}
	t.Run("parts", s.partsCoverAllTests)
	t.Run("pools", s.poolsExceedTheirSamples)
	t.Run("sampled tests", s.listedTestsAreInOnePool)
	t.Run("commands", s.twoCommandsCoverAllTests)
	t.Run("quick", s.quickCoversTheEngine)
}

// "go test" runs exactly the tests that were found in the source.
func TestResultsOfARealRun(t *testing.T) {
	inModule(t, map[string]string{
		"p/plain_test.go": plainTests,
		"p/soak_test.go":  "//go:build soak\n\npackage p\nimport \"testing\"\nfunc TestSoakAll(t *testing.T) {}\n",
		"p/lab_test.go":   "//go:build lab\n\npackage p\nimport \"testing\"\nfunc TestLabUp(t *testing.T) {}\n",
	})
	s, err := read(".")
	if err != nil {
		t.Fatal(err)
	}
	var out strings.Builder
	r := newResults(&out)
	if err := r.goTest(t.Context(), job{what: "All", packages: []string{"p"}}); err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	if err := r.requirePassed(s.tests); err == nil || !strings.HasSuffix(err.Error(), "not run: p.TestLabUp, p.TestSoakAll") {
		t.Errorf("got the error %v, want one about the tests with tags", err)
	}
	r.summarize()
	for _, want := range []string{"1/1  ok ", "Tests: 4 passed, 0 failed, 0 skipped", " s  p\n", " s  p.TestGood\n", "of the processors"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is not in:\n%s", want, out.String())
		}
	}
	for _, never := range []string{"chatter", "TestGood/part", "the log of a lab", "PASS"} {
		if strings.Contains(out.String(), never) {
			t.Errorf("%q is in:\n%s", never, out.String())
		}
	}
}

func TestFailedAndSkippedTestsAreErrors(t *testing.T) {
	for name, c := range map[string]struct{ body, reason, shown string }{
		"failed":               {`t.Error("the cause")`, "exit status 1", "the cause"},
		"skipped":              {`t.Skip("not now")`, "skipped, which counts as failed: p.TestIt", "not now"},
		"panics":               {`panic("the cause")`, "exit status 1", "panic: the cause"},
		"panics elsewhere":     {`go panic("the cause"); select {}`, "exit status 1", "panic: the cause"},
		"crashes after a pass": {`t.Run("a", func(*testing.T) {}); go panic("the cause"); select {}`, "exit status 1", "panic: the cause"},
		"panics in a subtest":  {`t.Run("a", func(*testing.T) { panic("the cause") })`, "exit status 1", "panic: the cause"},
		"does not build":       {`undefined()`, "exit status 1", "undefined: undefined"},
	} {
		t.Run(name, func(t *testing.T) {
			inModule(t, map[string]string{"p/p_test.go": "package p\nimport \"testing\"\nfunc TestIt(t *testing.T) {" + c.body + "}\n"})
			var out strings.Builder
			r := newResults(&out)
			err := r.goTest(t.Context(), job{what: "All", packages: []string{"p"}})
			if err == nil || !strings.Contains(err.Error(), c.reason) {
				t.Errorf("got the error %v, want %q", err, c.reason)
			}
			out.Reset()
			r.printFailures(&out, "")
			if !strings.Contains(out.String(), c.shown) {
				t.Errorf("%q is not in:\n%s", c.shown, out.String())
			}
			if r.passed["p.TestIt"] {
				t.Error("it counts as passed")
			}
		})
	}
}

func TestPermittedSkipIsNamedAndCounted(t *testing.T) {
	inModule(t, map[string]string{"p/p_test.go": `package p; import "testing"; func TestIt(t *testing.T) { t.Skip("needs root") }`})
	var out strings.Builder
	r := newResults(&out)
	r.maySkip = true
	err := r.goTest(t.Context(), job{what: "All", packages: []string{"p"}})
	r.summarize()
	if err != nil || !strings.Contains(out.String(), "needs root") || !strings.Contains(out.String(), "0 passed, 0 failed, 1 skipped") {
		t.Errorf("got the error %v and\n%s", err, &out)
	}
}

func TestFailedRunEndsWithEachFailureAndItsCommand(t *testing.T) {
	inModule(t, map[string]string{
		"p/p_test.go": `//go:build lab

package p

import (
	"os"
	"testing"
)

func TestBad(t *testing.T) {
	t.Run("good", func(*testing.T) {})
	t.Run("bad", func(t *testing.T) { t.Error("the seed is " + os.Getenv("HRUN_SEED")) })
}
func TestBadly(t *testing.T)   { t.Log("not wanted") }
func TestSkipped(t *testing.T) { t.Skip("needs root") }
func TestWaiting(t *testing.T) { t.Parallel() }
func TestCrash(t *testing.T)   { println("last words"); os.Exit(3) }
`,
		"q/q_test.go": "package q\nfunc init() { undefined() }\n",
	})
	t.Setenv("HRUN_SEED", "4711")
	t.Setenv("HRUN_SOAK", "")
	t.Setenv("RAPID_SEED", "")
	var out, end strings.Builder
	r := newResults(&out)
	if r.goTest(t.Context(), job{what: "All", packages: []string{"p", "q"}, tags: "lab"}) == nil || !strings.Contains(out.String(), "last words") {
		t.Fatalf("the failures are not shown:\n%s", &out)
	}
	r.printFailures(&end, "")
	const repeat = "HRUN_SEED=4711 go test -count=1 -tags lab -run '^(TestBad|TestCrash|TestSkipped)$' ./p"
	want := `
--- FAIL q: outside its tests
# ` + module + `/q [` + module + `/q.test]
q/q_test.go:2:15: undefined: undefined

--- FAIL p: TestBad/bad
    p_test.go:12: the seed is 4711

--- FAIL p: TestCrash
last words
    The test did not end.

--- FAIL p: TestSkipped
    p_test.go:15: needs root
    The test was skipped, which counts as a failure.

To repeat them:
    ` + repeat + `
    HRUN_SEED=4711 go test -count=1 -tags lab ./q
`
	if end.String() != want {
		t.Fatalf("got %s\nwant %s", &end, want)
	}
	t.Setenv("HRUN_SEED", "")
	again, _ := exec.Command("sh", "-c", repeat+" -v").CombinedOutput()
	if !strings.Contains(string(again), "the seed is 4711") || strings.Contains(string(again), "not wanted") {
		t.Errorf("the command printed:\n%s", again)
	}
}

func TestNestedModule(t *testing.T) {
	inModule(t, map[string]string{
		"p/plain_test.go":             plainTests,
		nested + "/go.mod":            "module " + module + "/" + nested + "\n",
		nested + "/q/failing_test.go": "package q\nimport \"testing\"\nfunc TestGood(t *testing.T) {}\nfunc TestBad(t *testing.T) { t.Fail() }\n",
	})
	s, err := read(".")
	if err != nil {
		t.Fatal(err)
	}
	if own, _ := split(packagesOf(s.tests), isNested); !slices.Equal(own, []string{"p"}) {
		t.Errorf("the packages of the root module are %q", own)
	}
	var out strings.Builder
	r := newResults(&out)
	if r.goTest(t.Context(), job{what: "Nested", packages: []string{nested + "/q"}}) == nil {
		t.Error("the failure was not noticed")
	}
	if !r.passed[nested+"/q.TestGood"] || r.passed[nested+"/q.TestBad"] {
		t.Errorf("passed: %v", r.passed)
	}
	r.printFailures(&out, "")
	if want := "go test -C " + nested + " -count=1 -run '^(TestBad)$' ./q\n"; !strings.Contains(out.String(), want) {
		t.Errorf("%q is not in:\n%s", want, out.String())
	}
}

func TestBlockedTestIsEndedWithItsStack(t *testing.T) {
	inModule(t, map[string]string{"p/p_test.go": `package p

import (
	"testing"
	"time"
)

func TestBlocked(t *testing.T) { time.Sleep(time.Minute) }
`})
	var out strings.Builder
	r := newResults(&out)
	r.stallLimit = 4 * time.Second
	err := r.goTest(t.Context(), job{what: "All", packages: []string{"p"}})
	if err == nil || !strings.Contains(out.String(), "p.test has been blocked for 4s") || !strings.Contains(out.String(), "SIGQUIT") {
		t.Errorf("got the error %v and\n%s", err, &out)
	}
}

func TestBlockedMeansSilentAndIdle(t *testing.T) {
	start := progress{at: time.Unix(0, 0), events: 1}
	for _, c := range []struct {
		now     progress
		blocked bool
	}{
		{progress{time.Unix(100, 0), 1, work{5 * time.Second, 1e6}}, true},
		{progress{time.Unix(99, 0), 1, work{}}, false},
		{progress{time.Unix(100, 0), 2, work{}}, false},
		{progress{time.Unix(100, 0), 1, work{cpu: 6 * time.Second}}, false},
		{progress{time.Unix(100, 0), 1, work{written: 2e6}}, false},
	} {
		if latest := start; latest.blocked(c.now, 100*time.Second) != c.blocked {
			t.Errorf("%+v: blocked is %t", c.now, !c.blocked)
		}
	}
}

// interrupter cancels a run once its output has the word.
type interrupter struct {
	strings.Builder
	word   string
	cancel func()
}

func (i *interrupter) Write(p []byte) (int, error) {
	if strings.Contains(string(p), i.word) {
		i.cancel()
	}
	return i.Builder.Write(p)
}

func TestInterruptedTestCleansUpAndReports(t *testing.T) {
	inModule(t, map[string]string{"p/p_test.go": `package p

import (
	"os"
	"os/signal"
	"testing"
)

func TestSeries(t *testing.T) {
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt)
	defer stop()
	t.Attr("progress", "first round")
	<-ctx.Done()
	t.Attr("progress", "the counts")
}
`})
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	out := &interrupter{word: "first round", cancel: cancel}
	err := newResults(out).goTest(ctx, job{what: "All", packages: []string{"p"}})
	if !errors.Is(err, context.Canceled) || !strings.Contains(out.String(), "first round\nthe counts\n") {
		t.Errorf("got the error %v and\n%s", err, out)
	}
}
