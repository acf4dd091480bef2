package bridge

import (
	"crypto/rand"
	"crypto/sha256"
	_ "embed"
	"encoding/base64"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Starting Python and importing Ansible's libraries takes far longer than most modules do. So the
// Python of a shell's first module leaves a resident behind, which forks for the later ones. It
// hands over to a new Python whenever that might differ from a fork.

//go:embed resident.py
var residentSource string

const (
	// maxShells is how many of a host's shells are remembered. Those of earlier logins have ended.
	maxShells = 32

	// maxLocal is how many local hosts get residents, since all use the memory of the control node.
	maxLocal = 16
)

// fleet has the residents of all hosts. The zero value is ready for use.
type fleet struct {
	mu    sync.Mutex
	hosts map[[2]string]*residents // by name and address
	local int
}

// of returns the residents of a task's host, or nil if the task is to use none.
func (f *fleet) of(t Target) *residents {
	if t.Unprivileged { // its shell ends with the round trip
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	key := [2]string{t.Name, t.Address}
	if f.hosts[key] == nil && (!t.Local || f.local < maxLocal) {
		if f.hosts == nil {
			f.hosts = map[[2]string]*residents{}
		}
		f.hosts[key] = (&residents{key: rand.Text()})
		if t.Local {
			f.local++
		}
	}
	return f.hosts[key]
}

// residents is what is known of the residents of one host. If that is outdated, a call takes one
// more round trip.
type residents struct {
	key string // by which a script tells a resident from a later process with its ID

	mu     sync.Mutex
	all    []*resident // the one that was used last is at the end
	misses int
	wary   int // how many more calls carry their library in any case
}

type resident struct {
	shell, pid string
	libraries  []string // digests
}

// payload is a Python module with its arguments, as Ansible would pipe it to an interpreter.
type payload struct {
	command       string // /usr/bin/python3 or /usr/bin/env python3
	before, after []byte // the code around the library
	library       string // a ZIP file in base64
}

func (p payload) whole() []byte { return slices.Concat(p.before, []byte("'"+p.library+"'"), p.after) }

// plainCommand matches an interpreter without options, and has its name.
var plainCommand = lazyregexp.New(`^(?:/usr/bin/env )?([\w/.+-]+)$`)

// notice is a line that the script or a new resident prints before the module's errors.
var notice = lazyregexp.New(`(?m)^hrun-python (started|runs|lacks) (\d+)(?: (\d+))?\n`)

// module runs a payload, if possible through a resident. The number of scripts depends only on
// their output, so a worker that takes over a run can replay them.
func (r relay) module(p payload) (output, error) {
	digest := fmt.Sprintf("%x", sha256.Sum256([]byte(p.library)))
	anyShell := r.delegated && len(r.claims) == 0 // a second try would wait for the calls of all other hosts
	for try := range 2 {
		script, carries := r.residents.script(p, digest, anyShell || try > 0)
		o, err := r.run(relayed{Script: script})
		m := notice().FindStringSubmatch(o.stderr)
		if err != nil || m == nil {
			r.residents.note("", "", "", digest, carries)
			return o, err
		}
		r.residents.note(m[1], m[2], m[3], digest, carries)
		o.stderr = strings.Replace(o.stderr, m[0], "", 1)
		switch m[1] {
		case "started":
			return o, nil
		case "runs":
			if o, complete := unframe(o.stdout); complete {
				return o, nil
			}
			return output{137, o.stdout, "Python was killed before the module had ended\n"}, nil
		}
	}
	return output{}, errors.New("the host has not received the module")
}

// note takes in what a script has reported, which may be nothing.
func (rs *residents) note(what, shell, pid, digest string, carried bool) {
	if rs == nil {
		return
	}
	rs.mu.Lock()
	defer rs.mu.Unlock()
	if what == "lacks" || what == "" && !carried {
		rs.misses++ // each miss doubles the wait, so a host with ever new shells has few
		rs.wary = 1 << min(rs.misses, 20)
	}
	if what != "started" && what != "runs" {
		return
	}
	r := &resident{shell: shell, pid: "0"}
	if i := slices.IndexFunc(rs.all, func(r *resident) bool { return r.shell == shell }); i >= 0 {
		r = rs.all[i]
		rs.all = slices.Delete(rs.all, i, i+1)
	}
	if pid != "" {
		r.pid = pid
	}
	if !slices.Contains(r.libraries, digest) {
		r.libraries = append(r.libraries, digest)
	}
	rs.all = append(rs.all[max(len(rs.all)+1-maxShells, 0):], r)
}

// asking has the shell's resident run the module, and exits. If the resident is outdated, its reply
// is the program for a new Python, with the libraries. Otherwise nothing has run, and the script
// goes on.
//
// The ID may belong to any process by now. A descriptor that was opened between two checks of the
// key is the resident's. The surroundings include all that [login.Environment] reads.
const asking = `hrun_ours() {
  [ -f "$hrun_at/100" ] && [ -O "$hrun_at/100" ] && read -r hrun_said <"$hrun_at/100" && [ "$hrun_said" = "$hrun_proof" ]
} 2>/dev/null
hrun_seen=$(export -p; umask; pwd -P; printf '%s\n' "${hrun_path-}" "${hrun_locale-}" .)
if hrun_ours && { command exec 3>>"$hrun_at/101" 4<"$hrun_at/102"; } 2>/dev/null && hrun_ours; then
  (printf '%s\0' "$hrun_seen" "$hrun_name" "$hrun_digest" "$hrun_library" "$hrun_wrapper" >&3) 2>/dev/null
  exec 3>&-
  read -r hrun_said <&4
  case $hrun_said in
    runs) echo "hrun-python runs $$" >&2; cat <&4; exit ;;
    outdated) hrun_python <&4 4<&-; exit ;;
  esac
fi
exec 3>&- 4<&-
`

// script returns the script that runs a payload, and whether that carries the library, as it does
// with mustCarry.
func (rs *residents) script(p payload, digest string, mustCarry bool) (script sh.Script, carries bool) {
	name := plainCommand().FindStringSubmatch(p.command)
	if rs == nil || name == nil {
		return command(p.command, p.whole()), true
	}
	rs.mu.Lock()
	defer rs.mu.Unlock()
	carries = mustCarry || rs.wary > 0 || len(rs.all) == 0 || !slices.Contains(rs.all[len(rs.all)-1].libraries, digest)
	rs.wary = max(rs.wary-1, 0)

	var b strings.Builder
	wrapper := base64.StdEncoding.EncodeToString(slices.Concat(p.before, []byte("_hrun_library"), p.after))
	fmt.Fprintf(&b, "%shrun_python() (\n%seval %s\n)\n", login.Directory, login.Environment, sh.Word(p.command))
	fmt.Fprintf(&b, "hrun_proof=\"%s $$\" hrun_name=%s hrun_digest=%s hrun_wrapper=%s hrun_at=/proc/0 hrun_library=", rs.key, name[1], digest, wrapper)
	if carries {
		b.WriteString(sh.Quote(p.library))
	}
	b.WriteString("\ncase $$ in\n")
	for _, r := range rs.all {
		fmt.Fprintf(&b, "%s) hrun_at=/proc/%s/fd ;;\n", r.shell, r.pid)
	}
	b.WriteString("esac\n" + asking)
	if !carries {
		return sh.Script(b.String() + `echo "hrun-python lacks $$" >&2`), false
	}
	// This is LAUNCH in resident.py.
	const launch = `(lambda s: eval(compile(s, "<hrun>", "exec"), {"SOURCE": s, "ARGUMENTS": ("%s", "%s", """%s""", {"%s": "%s"}, "%s", "%s")}))(%s)\n`
	fmt.Fprintf(&b, `printf %s "$hrun_proof" "$hrun_name" "$(printf %%s "$hrun_seen" | od -An -v -tx1)" $hrun_digest "$hrun_library" $hrun_digest "$hrun_wrapper" %s | hrun_python`,
		sh.Quote(launch), sh.Quote(strconv.Quote(residentSource)))
	return sh.Script(b.String()), true
}
