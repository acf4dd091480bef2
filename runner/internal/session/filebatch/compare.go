package filebatch

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// maxReadBack is how many bytes the shell reads back itself. It takes a system call for each, so
// sha256sum(1) is faster for more.
const maxReadBack = 1 << 10

// expectation is a shell pattern for what stat(1) prints about the file that a shell word names.
type expectation struct{ file, pattern sh.Script }

// compareStatuses fails unless the old files have the attributes that the changes were planned from, and
// the staged ones those that they need, which cp, chmod and chown do not prove. One stat(1) answers all.
func compareStatuses(files []File) sh.Script {
	var all []expectation
	if mindsDefaultACL(files) {
		all = append(all, expectation{witness, "0:" + regular(atomicwrite.WitnessMode) + ":*"})
	}
	for _, f := range files {
		all = append(all, f.expectations(readsBack(files))...)
	}
	if len(all) == 0 {
		return ""
	}
	var names, tests strings.Builder
	for _, e := range all {
		fmt.Fprintf(&names, " %s", e.file)
		fmt.Fprintf(&tests, "case $1 in %s) shift ;; *) return 1 ;; esac\n", e.pattern)
	}
	stat := sh.Cmd("stat", "-c", "%s:"+program.StatusFormat) + sh.Script(names.String())
	return `{ statuses() {
set -f; IFS='
'; set -- $1; set +f; unset IFS
` + sh.Script(tests.String()) + `}
s=$(` + stat + `) && statuses "$s"; }`
}

// expectations are in the format of [compareStatuses]. A pattern that starts with * cannot match at a
// later field, since it has all the others.
func (f File) expectations(withSize bool) (all []expectation) {
	staged, size := sh.Word("./"+f.name()), sh.Script(strconv.Itoa(len(f.Body))+":")
	oldOwner := sh.Word(":" + f.Old.IDs + ":" + f.Old.Owner)
	if !f.isNew() {
		all = append(all, expectation{sh.Word("../" + f.name()), "*:" + regular(f.Old.Mode) + oldOwner})
	}
	_, byUmask := f.creationMask()
	switch {
	case f.inherits() && f.Owner == "":
		all = append(all, expectation{staged, size + regular(f.Mode) + oldOwner})
	case byUmask, withSize:
		all = append(all, expectation{staged, size + regular(f.Mode) + ":*"})
	}
	if f.Edit != nil {
		all = append(all, expectation{staged, size + sh.Script(f.Edit.Status)})
	}
	return all
}

// regular returns what stat(1) prints for %f, given the octal mode of a regular file. Without a mode,
// it returns a pattern for any.
func regular(mode string) sh.Script {
	bits, err := strconv.ParseUint(mode, 8, 12)
	if err != nil {
		return "8???"
	}
	return sh.Script(fmt.Sprintf("%x", 0o100000|bits))
}

// readsBack reports whether the contents can be compared without sha256sum(1): there is no old file, and
// the bodies are short and plain.
func readsBack(files []File) bool {
	unusual := func(r rune) bool { return r > '~' || r < ' ' && r != '\n' && r != '\t' }
	size := 0
	for _, f := range files {
		size += len(f.Body)
	}
	needsDigest := func(f File) bool { return !f.isNew() || strings.ContainsFunc(f.Body, unusual) }
	return size <= maxReadBack && !slices.ContainsFunc(files, needsDigest)
}

// compareContents fails unless the old files are what the changes were planned from, and the staged
// ones are complete.
func compareContents(files []File) sh.Script {
	if readsBack(files) {
		return readBack(files)
	}
	var names, digests []string
	hash := func(name, digest string) {
		names = append(names, name)
		digests = append(digests, digest+"  "+name)
	}
	for _, f := range files {
		hash("./"+f.name(), fmt.Sprintf("%x", sha256.Sum256([]byte(f.Body))))
		if !f.isNew() {
			hash("../"+f.name(), f.Old.SHA256)
		}
	}
	return `[ "$(` + command("sha256sum", names) + `)" = ` + sh.Word(strings.Join(digests, "\n")) + ` ]`
}

// readBack compares the staged files with their bodies. The shell drops NUL bytes, but those would
// show in the sizes.
func readBack(files []File) sh.Script {
	tests := make([]sh.Script, len(files))
	for i, f := range files {
		tests[i] = sh.Cmd("holds", "./"+f.name(), f.Body)
	}
	return sh.Group(`holds() { s=; while IFS= read -r line; do s="$s$line
"; done <"$1" && [ "$s$line" = "$2" ]; }
` + sh.Lines(tests...))
}
