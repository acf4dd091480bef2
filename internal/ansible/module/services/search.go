package services

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/pycompat/pyregexp"
	"github.com/hrun-dev/hrun/tasks/sh"
)

const (
	piece   = 16_000_000 // bytes of a file in one round trip; the engine keeps 16 MiB
	overlap = 1 << 20    // bytes that are searched again with the next piece
)

// readPiece prints the part of a file that starts at an offset.
func readPiece(path string, offset int) sh.Script {
	head := sh.Cmd("head", "-c", strconv.Itoa(piece))
	if offset > 0 {
		head = sh.Group(sh.Cmd("tail", "-c", "+"+strconv.Itoa(offset+1)) + " | " + head)
	}
	return module.Needs("head", "tail") + login.Directory + "{ " + head + " <" + login.Word(path) + "; } 2>/dev/null || exit 1"
}

// search reads until the text matches, and adds the groups to the result. It takes a round
// trip for each attempt, because the host does not know Python's regular expressions. It goes
// by the times of those, so that a worker that takes over a run makes as many.
func search(c *module.Call, a awaited, re *pyregexp.Regexp, result module.Result, every int, within time.Duration) (module.Outcome, error) {
	var start time.Time
	for patient := false; ; patient = true {
		m, o, err := searchOnce(c, a, re, patient)
		if err != nil || o.Planned {
			return o, err
		}
		if m != nil {
			result["match_groups"], result["match_groupdict"] = groups(re, m)
			return o, nil
		}
		now := cmp.Or(o.End, time.Now())
		start = cmp.Or(start, o.Start, now)
		if now.Sub(start) >= within {
			return o, errTimeout
		}
		if err := c.Sleep(seconds(every)); err != nil {
			return o, err
		}
	}
}

// searchOnce returns the first match, or nil. A large file is searched in pieces of whole lines.
func searchOnce(c *module.Call, a awaited, re *pyregexp.Regexp, patient bool) (*pyregexp.Match, module.Outcome, error) {
	const there = "there\n"
	var text string
	for offset := 0; ; offset += piece {
		script := sh.Subshell(a.read(patient, offset)) + "\ncase $? in 0) " + sh.Cmd("printf", "%s", there) + " ;; 127) exit 127 ;; esac"
		o, err := c.Do(work{Name: "for " + a.name, Verb: waiting, Script: script, Path: c.String("path")})
		got, ok := strings.CutSuffix(o.Stdout, there)
		if err != nil || o.Planned || !ok {
			return nil, o, err
		}
		text += got
		end, last := len(text), len(got) < piece || c.String("path") == ""
		if !last {
			end = cmp.Or(strings.LastIndexByte(text, '\n')+1, end)
		}
		m, err := re.Search(text[:end])
		if err != nil {
			return nil, o, fmt.Errorf("search_regex: %w", err)
		}
		if m != nil || last {
			return m, o, nil
		}
		from := max(end-overlap, 0)
		text = text[from+strings.IndexByte(text[from:end], '\n')+1:]
	}
}
