//go:build linux

package main

import (
	"testing"
	"time"

	"github.com/hrun-dev/hrun/cmd/internal/bench/table"
)

func TestTable(t *testing.T) {
	took := func(name string, times ...time.Duration) figure {
		c := contender{name: name}
		for _, d := range times {
			c.runs = append(c.runs, usage{wall: d * time.Millisecond})
		}
		return c.wall()
	}
	quick, slow := took("quick", 900, 400, 100, 600), took("slow", 25_000)
	stopped := (&contender{name: "stuck", stopped: time.Minute}).wall()
	got := table.Markdown([]table.Row{
		slower("a", quick, slow, 3), slower("b", slow, quick, 3), slower("c", stopped, quick, 3),
		faster("d", quick, slow, 10), faster("e", quick, stopped, 0),
	})
	want := `| case | hrun | compared with | ratio | goal |
|---|---|---|---|---|
| a | 0.50 s | slow: 25 s (one run) | 0.02 times | at most 3 times |
| b | 25 s (one run) | quick: 0.50 s | 50 times | at most 3 times: **not met** |
| c | stopped after 60 s | quick: 0.50 s | – | at most 3 times: **not met** |
| d | 0.50 s | slow: 25 s (one run) | 50 times as fast | at least 10 times |
| e | 0.50 s | stuck: stopped after 60 s | – | – |
`
	if got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
}

func TestCPUTimesAreMedians(t *testing.T) {
	const s = time.Second
	c := contender{runs: []usage{{wall: 9 * s, cpu: 2 * s, hostCPU: s}, {wall: 8 * s, cpu: s, hostCPU: 7 * s}, {wall: s, cpu: 3 * s, hostCPU: 5 * s}}}
	if got, want := c.wall().text, "8.0 s (CPU: control node 2.0 s, hosts 5.0 s)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
