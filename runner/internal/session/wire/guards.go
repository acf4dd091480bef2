package wire

import (
	"crypto/rand"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	// minGuards is the least number of guards for which asking is cheaper.
	minGuards = 2

	// maxSeen is the longest output, in bytes, that is sent back to be compared with an answer.
	maxSeen = 16 << 10
)

// confirming defines the shell functions of [chain.guards], in addition to [asking].
//
//	_confirm SECONDS TAG PROGRAM  run the questions, and note the tasks whose answer is $_E<TASK>
//	_k TASK                       succeed if the task was noted
//
// A field starts and ends with the tag, which no host can know. So if an answer holds the
// separator, none of its pieces is taken for a whole one.
const confirming = `_k() { eval "[ \"\$_A$1\" = \$_tag ]"; }
_confirm() {
  _m 'start questions'
  _out "$@"
  set -f; _ifs=$IFS IFS='` + "\x1e" + `'
  for _s in $_out; do
    case $_s in "$_tag "*)
      _d=${_s#* }; _d=${_d%% *}
      eval "[ \"\$_s\" != \"\$_tag $_d \${_E$_d} 0 \$_tag\" ] || _A$_d=\$_tag; unset _E$_d" ;;
    esac
  done
  set +f; IFS=$_ifs _out=
  _m 'end questions 0'
}
`

// guards adds the idle links from a position on, and returns their number. Nothing changes
// between them, so their questions are asked together. A link whose answer is missing or
// differs is guarded by its probe.
func (c *chain) guards(first int) int {
	links := c.links[first:min(first+maxSubjects, len(c.links))] // shells are slow with thousands of variables
	if n := slices.IndexFunc(links, func(l Link) bool { return !l.idle() }); n >= 0 {
		links = links[:n]
	}
	links = alike(links)
	short := slices.DeleteFunc(slices.Clone(links), func(l Link) bool {
		return l.Seen == "" || len(l.Seen) > maxSeen || strings.Contains(l.Seen, "\x00")
	})
	asked := map[int]bool{}
	if questions := questionsOf(probesOf(short)); len(questions) >= minGuards {
		for _, q := range questions {
			asked[q.task] = true
		}
		for _, l := range short {
			if asked[l.Task] {
				fmt.Fprintf(&c.b, "_E%d=%s\n", l.Task, sh.Quote(l.Seen))
			}
		}
		c.confirm(questions)
	}
	for i, l := range links {
		if asked[l.Task] {
			c.guard(first+i, fmt.Sprintf("_k %d || ", l.Task))
		} else {
			c.guard(first+i, "")
		}
	}
	return len(links)
}

func (c *chain) confirm(questions []question) {
	c.define(asking)
	c.define(confirming)
	seconds := c.timeFor(questions)
	fmt.Fprintf(&c.b, "_confirm %d %s %s\n", seconds, rand.Text(), c.asked("_c", questions))
	c.parts = append(c.parts, func(a *answers) (int, error) {
		_, err := a.questions(time.Duration(seconds) * time.Second)
		return goesOn, err
	})
}

// guard adds the guard of a link. Unless, if not empty, is a "TEST ||" prefix that skips the probe.
func (c *chain) guard(i int, unless string) {
	l := c.links[i]
	if l.Absence != nil {
		c.confirmAbsence(i)
	}
	guarded := script{Guarded, l.Task}
	c.runs(guarded)
	fmt.Fprintf(&c.b, "_m '%s'\n", guarded.start())
	if l.Early {
		c.b.WriteString(`_uptime; [ "$_s" -le $_until ] && `)
	}
	if l.Fresh {
		c.b.WriteString(c.fresh(i) + " && ")
	}
	fmt.Fprintf(&c.b, "{ %s%s; } || %s\n", unless, c.unchanged(l), stop(i))
	c.parts = append(c.parts, func(a *answers) (int, error) {
		if err := a.start(guarded); err != nil {
			return 0, err
		}
		return a.endsAt(i)
	})
}

// Absence ends a chain before its link if the host has one of the paths.
type Absence struct {
	Paths []string
	Found func() // must not call the session
}

func (c *chain) confirmAbsence(i int) {
	absence := c.links[i].Absence
	for _, path := range absence.Paths {
		fmt.Fprintf(&c.b, "[ ! -e %s ] || { _m found; %s; }\n", sh.Quote(path), stop(i))
	}
	c.parts = append(c.parts, func(a *answers) (int, error) {
		if found, err := a.next("found"); err != nil || !found {
			return goesOn, err
		}
		absence.Found()
		return i, a.expect("found")
	})
}
