// Package testenv makes tests independent of whoever starts them.
package testenv

import (
	"os"
	"os/signal"
	"syscall"
)

// DefaultSignals gives the programs that this process starts the default handling of SIGHUP
// and SIGINT. They would otherwise ignore what it ignores, as under nohup(1) or in a
// script's background job. This process still survives those signals.
func DefaultSignals() {
	for _, s := range []os.Signal{syscall.SIGHUP, syscall.SIGINT} { // the runtime handles all others
		if signal.Ignored(s) {
			signal.Notify(make(chan os.Signal, 1), s)
		}
	}
}
