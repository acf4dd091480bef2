package installer

import (
	"encoding/base64"
	"errors"
	"fmt"
	"strings"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Scratch creates the directory $scratch, which is removed when the script ends.
const Scratch sh.Script = `scratch=$(mktemp -d "${TMPDIR:-/var/tmp}/hrun.XXXXXX") || exit
trap 'rm -rf "$scratch"' 0
trap 'exit 143' HUP TERM
`

// IsURL reports whether a source is a URL and not a path.
func IsURL(source string) bool { return strings.Contains(source, "://") }

// Locate returns a script that sets $to to a file with the content of a path or a URL, which
// it downloads to a name in [Scratch]. It fails if there is no such file.
func Locate(source, name string, verify bool) sh.Script {
	if IsURL(source) {
		return sh.Group("to=$scratch/" + sh.Word(name) + "\n" + web.Download{URL: source, Insecure: !verify}.To(`"$to"`))
	}
	return sh.Group(login.Directory + "to=" + login.Word(source) + `
case $to in /*) ;; *) to=$PWD/$to ;; esac
[ -f "$to" ] || { echo 'no such file' >&2; false; }`)
}

// Attempt returns a probe that prints a script's output or, if that fails, the reason.
// [Attempted] reads it. Unlike a probe that fails, it lets check mode wait for earlier changes.
func Attempt(script sh.Script) sh.Script {
	return `{ why=$( ` + sh.Subshell(script) + ` 2>&1 >&6 6>&-) || printf '\n` + failure + `\n%s\n' "$why"; } 6>&1`
}

const failure = "hrun: failed"

// Attempted returns the output of an [Attempt], or its failure.
func Attempted(got string) (string, error) {
	if out, why, failed := strings.Cut(got, "\n"+failure+"\n"); failed {
		return out, errors.New(web.Public(strings.TrimSpace(why)))
	}
	return got, nil
}

// Content returns a probe for a small file, given as a path or a URL. [ContentOf] reads it.
func Content(source string, verify bool) sh.Script {
	return Attempt(hosttask.If(IsURL(source), Scratch) + Locate(source, "content", verify) + ` && base64 <"$to"`)
}

// ContentOf returns the file that [Content] has printed.
func ContentOf(source, got string) ([]byte, error) {
	out, err := Attempted(got)
	if err != nil {
		return nil, fmt.Errorf("cannot read %s: %w", web.Public(source), err)
	}
	return base64.StdEncoding.DecodeString(out)
}

// IsRemote reports whether a source is on a server.
func IsRemote(source string) bool { return IsURL(source) && web.IsRemote(source) }
