package outage

import (
	"errors"
	"net/netip"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/script/atomicwrite"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// Holding monitors whether the host has an address on any interface, until
// [Holding.End] or the end of the run. It logs kernel events (ip-monitor(8))
// and also samples every second, so the log ends at most a second before a
// crash. Only the first record is synced to disk, so a crashed VM may lose the
// last few seconds.
type Holding struct {
	Name    string     // the name of the [guard.Guard]
	Address netip.Addr // the VIP, which only one node may hold
	Within  time.Duration

	// Again appends to the existing log, such as one left by a crash, instead
	// of starting a new one.
	Again bool

	// Dir holds the guard's state and the log. By default the log is in
	// $hrun_state, which survives a crash.
	Dir string
}

var _ tasks.Task = Holding{}

func (h Holding) guarded() guard.Guarded {
	return guard.Guarded{
		Guard: guard.Guard{
			Name: h.Name, While: h.log() + h.watch(), Undo: h.log() + `rm -f "$log"`, Within: h.Within, Dir: h.Dir,
		},
		Do:  h.log() + h.look("begin") + ` && ` + atomicwrite.Sync + ` "$log"`,
		Was: "nobody", Want: "all the time",
	}
}

// log sets $log to the file.
func (h Holding) log() sh.Script {
	if h.Dir != "" {
		return "log=" + sh.Word(h.Dir+"/"+h.Name+".log") + "\n"
	}
	return `log=$hrun_state/` + sh.Word(h.Name+".log") + "\n"
}

// look logs the time, the clock offset from the control node if known, and
// whether the host has the address.
func (h Holding) look(as string) sh.Script {
	return `held=$(ip -o address show to ` + sh.Word(h.Address.String()) + `) && now=$(date +%s.%N) && echo "` + sh.Script(as) + ` $now ${hrun_ahead:-0} ${held:+held}" >>"$log"`
}

func (h Holding) watch() sh.Script {
	return `TZ=UTC0 ip -o -ts monitor address >>"$log" &
while :; do
	` + h.look("at") + `
	sleep 1
done`
}

// Validate checks the address, name and timeout.
func (h Holding) Validate() error {
	var err error
	if !h.Address.IsValid() {
		err = errors.New("there is no address")
	}
	return errors.Join(err, h.guarded().Validate())
}

func (h Holding) String() string { return "watching who has " + h.Address.String() }

// Probe prints the same as [guard.Guarded].
func (h Holding) Probe() sh.Script { return h.guarded().Probe() }

// Plan starts monitoring unless it is already active.
func (h Holding) Plan(got string) (tasks.Change, error) {
	c, err := h.guarded().Plan(got)
	for i := range c.Steps {
		c.Steps[i].Field, c.Steps[i].Summary = "watching", tasks.Summary{Planned: "would start", Done: "started", Complete: true}
		first := sh.Script(`rm -f "$log"`)
		if h.Again { // a crash may have left half a line
			first = `if [ -e "$log" ]; then echo >>"$log"; fi`
		}
		c.Steps[i].Do = sh.Lines(sh.Group(h.log()+first), c.Steps[i].Do)
	}
	return c, err
}

// Sample simulates a host that is not monitored yet.
func (h Holding) Sample() (before, after string) { return h.guarded().Sample() }

// End returns the task that stops monitoring and removes the log.
func (h Holding) End() guard.Undone {
	return guard.Undone{Name: h.Name, Title: "no longer " + h.String(), Dir: h.Dir}
}

// Log returns a script that prints the log for [Hold], or "nobody watches".
func (h Holding) Log() sh.Script {
	return h.log() + `if [ -e "$log" ]; then cat "$log"; else echo nobody watches; fi`
}

// First returns a script that exits 0 if the host had the address when
// monitoring began, and 1 if not. If monitoring is not active, it checks the
// current state.
func (h Holding) First() sh.Script {
	return h.log() + h.guarded().Guard.Look() + `if [ "$state" = stands ]; then
	grep -q '^begin .* held$' "$log"
else
	held=$(ip -o address show to ` + sh.Word(h.Address.String()) + `) || exit 2
	[ -n "$held" ]
fi`
}

// nobodyWatches reports whether Log found no log.
func nobodyWatches(log string) bool { return strings.TrimSpace(log) == "nobody watches" }
