package become

import (
	"context"
	"io"
	"strconv"
	"time"
)

// killScript kills the process $1. A program that only wraps sudo has it as a child.
const killScript = `{ read -r children <"/proc/$1/task/$1/children"; kill -s KILL $children "$1"; } 2>/dev/null`

// killLimit bounds a kill, which is also made after the context has ended.
const killLimit = 5 * time.Second

// kill ends a program whose prompt gets no answer, through a second command. PAM counts any gentler
// end as a wrong password, and older releases of sudo-rs take the end of its input for several. The login
// user may signal the program until it has authenticated.
func kill(ctx context.Context, start Start, pid int) {
	if pid <= 1 {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), killLimit)
	defer cancel()
	killer, err := start(ctx, []string{"sh", "-c", killScript, "sh", strconv.Itoa(pid)})
	if err != nil {
		return // closing the program's input has to do
	}
	defer killer.Close()
	go func() { _, _ = io.Copy(io.Discard, killer.Stdout) }()
	go func() { _, _ = io.Copy(io.Discard, killer.Stderr) }()
	_ = within(ctx, killer.Wait)
}
