package program

import (
	"encoding/json"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/tasks/sh"
)

// Origin says what has first made a marker pending. It is zero if an earlier release has written
// the marker.
//
// It is the last line of the marker's file. That line has no newline, so earlier releases do not
// take it for a note.
type Origin struct {
	Time   time.Time `json:"time"`             // on the control node
	Task   string    `json:"task,omitempty"`   // without secrets
	Source string    `json:"source,omitempty"` // of the task, as FILE:LINE

	Stage   string `json:"stage,omitempty"`   // of the task, without secrets; empty for a playbook
	Rolling bool   `json:"rolling,omitempty"` // that stage runs the handler in a rolling update
}

const (
	originVersion = 1
	maxOriginText = 200 // characters
)

type storedOrigin struct {
	Version int `json:"version"`
	Origin
}

func (o Origin) shortened() Origin {
	for _, text := range []*string{&o.Task, &o.Source, &o.Stage} {
		if runes := []rune(*text); len(runes) > maxOriginText {
			*text = string(runes[:maxOriginText-1]) + "…"
		}
	}
	return o
}

func (o Origin) line() string {
	line, _ := json.Marshal(storedOrigin{originVersion, o.shortened()}) // of plain values
	return string(line)
}

// ParseOrigin returns the origin that [ListRecords] has printed, or the zero value if it is invalid.
func ParseOrigin(line string) Origin {
	var stored storedOrigin
	if json.Unmarshal([]byte(line), &stored) != nil || stored.Version != originVersion {
		return Origin{}
	}
	return stored.shortened()
}

// originsOf defines hrun_origin, which prints the origin of the marker $hrun_debt: the one in its
// file, or else the new one. It returns "" if no marker has one.
func originsOf(markers []Marker) sh.Script {
	var cases strings.Builder
	for _, m := range markers {
		if m.Origin != (Origin{}) {
			cases.WriteString(string(sh.Word(m.File()) + ") hrun_by=" + sh.Word(m.Origin.line()) + " ;;\n"))
		}
	}
	if cases.Len() == 0 {
		return ""
	}
	return `hrun_origin() {
hrun_by=; set -- "$hrun_state"/owed/"$hrun_debt"
[ ! -r "$1" ] || while read -r hrun_by; do :; done <"$1"
[ -n "$hrun_by" ] || case $hrun_debt in
` + sh.Script(cases.String()) + `esac
printf %s "$hrun_by"
}
`
}
