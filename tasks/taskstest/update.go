package taskstest

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

// Many test packages define the flag -update themselves. They are initialized after this
// one, and would panic if it were taken. So it is defined as late as possible: by a hook
// that is put on the command line and runs while the flags are parsed.
func init() {
	const hook = "test.define-update"
	args := os.Args
	if !testing.Testing() || len(args) < 2 || !slices.Contains(args, "-test.paniconexit0") && !asksForUpdate(args) {
		return // not started by go test: a helper process has arguments of its own
	}
	flag.BoolFunc(hook, "define -update, unless the tests do", func(string) error {
		os.Args = slices.DeleteFunc(slices.Clone(os.Args), func(arg string) bool { return arg == "-"+hook })
		if flag.Lookup("update") == nil {
			flag.Bool("update", false, "update the golden files in testdata instead of comparing")
		}
		return nil
	})
	os.Args = slices.Concat(args[:1], []string{"-" + hook}, args[1:])
}

// asksForUpdate reports whether a test binary was started by hand with -update.
func asksForUpdate(args []string) bool {
	isUpdate := func(arg string) bool { return arg == "-update" || strings.HasPrefix(arg, "-update=") }
	return isUpdate(args[1]) || strings.HasPrefix(args[1], "-test.") && slices.ContainsFunc(args, isUpdate)
}

// updating reports whether -update is set, whoever defined it.
func updating() bool {
	f := flag.Lookup("update")
	return f != nil && f.Value.String() == "true"
}
