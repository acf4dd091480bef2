//go:build linux

package main

import (
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"go.temporal.io/api/enums/v1"
	"go.temporal.io/sdk/client"
	"go.temporal.io/sdk/log"
)

// serverUsage returns what the server has taken so far, apart from wall time; see proc(5).
func (t *trial) serverUsage() (u usage) {
	read := func(dir, name string) string {
		text, _ := os.ReadFile(filepath.Join(dir, name)) // other processes come and go
		return string(text)
	}
	dirs, _ := filepath.Glob("/proc/[0-9]*")
	for _, dir := range dirs {
		if !strings.Contains(read(dir, "cmdline"), t.server.Database) {
			continue
		}
		const ticksPerSecond = 100
		_, stat, _ := strings.Cut(read(dir, "stat"), ") ")
		_, peak, _ := strings.Cut(read(dir, "status"), "VmHWM:")
		var user, system, kib float64
		_, err := fmt.Sscan(strings.Join(strings.Fields(stat)[11:13], " ")+peak, &user, &system, &kib)
		must(err)
		return usage{cpu: (user + system) / ticksPerSecond, peak: kib * 1024}
	}
	t.Fatal("the server has exited")
	return u
}

// histories describes what the server has stored of a run.
type histories struct {
	count         float64 // of workflow runs, each with its own history
	events, bytes float64 // the most in any one
	event         float64 // bytes of the largest event, with all its payloads
}

func (t *trial) histories(id string) (h histories) {
	c, err := client.DialContext(t.ctx, client.Options{HostPort: t.server.Address, Logger: log.NewStructuredLogger(slog.New(slog.DiscardHandler))})
	must(err)
	defer c.Close()
	latest, err := c.DescribeWorkflow(t.ctx, id, "")
	must(err)
	for run := latest.RawResponse.WorkflowExecutionInfo.FirstRunId; run != ""; h.count++ {
		described, err := c.DescribeWorkflow(t.ctx, id, run)
		must(err)
		info := described.RawResponse.WorkflowExecutionInfo
		h.events, h.bytes = max(h.events, float64(info.HistoryLength)), max(h.bytes, float64(info.HistorySizeBytes))
		for events := c.GetWorkflowHistory(t.ctx, id, run, false, enums.HISTORY_EVENT_FILTER_TYPE_ALL_EVENT); events.HasNext(); {
			e, err := events.Next()
			must(err)
			h.event = max(h.event, float64(e.Size()))
			run = e.GetWorkflowExecutionContinuedAsNewEventAttributes().GetNewExecutionRunId()
		}
	}
	return h
}
