package recipestest_test

import (
	"fmt"
	"runtime"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/recipestest"
	"github.com/hrun-dev/hrun/tasks/file"
)

// applyFiles builds a play that creates files on each host, and applies it. It calls last,
// unless that is nil, as the last file is written.
func applyFiles(t testing.TB, hosts, files int, last func()) {
	t.Helper()
	inv := recipestest.Inventory(t, fmt.Sprintf("[web]\nweb[1:%d]\n", hosts))
	play := recipestest.Build(t, inv, recipe(func(p *recipes.Play) error {
		return p.On("web", recipes.RoleFunc(func(h *recipes.Host) error {
			for i := range files {
				h.Do(file.Content{Path: fmt.Sprint("/srv/f", i), Body: h.Name + "\n"})
			}
			return nil
		}))
	}))
	w := recipestest.Simulate(t, play)
	if last != nil {
		w.Then(play.Stages[0].Hosts[hosts-1].Name, fmt.Sprint("file /srv/f", files-1), last)
	}
	if n := strings.Count(w.Apply(), "file /srv/f"); n != hosts*files {
		t.Fatalf("%d of %d files were written", n, hosts*files)
	}
}

// memoryStats returns the statistics after a collection.
func memoryStats() (m runtime.MemStats) {
	runtime.GC()
	runtime.ReadMemStats(&m)
	return m
}

func TestAllocationsGrowLinearly(t *testing.T) {
	allocated := func(hosts, files int) (count, bytes float64) {
		before := memoryStats()
		applyFiles(t, hosts, files, nil)
		after := memoryStats()
		return float64(after.Mallocs - before.Mallocs), float64(after.TotalAlloc - before.TotalAlloc)
	}
	allocated(1, 1) // whatever is set up on first use
	for _, c := range []struct{ hosts, files, moreHosts, moreFiles int }{{100, 2, 1000, 2}, {1, 200, 1, 2000}} {
		count, bytes := allocated(c.hosts, c.files)
		moreCount, moreBytes := allocated(c.moreHosts, c.moreFiles)
		if moreCount > 11*count || moreBytes > 11*bytes {
			t.Errorf("%+v: ten times the work takes %.1f times the allocations and %.1f times the bytes", c, moreCount/count, moreBytes/bytes)
		}
	}
}

func TestAHostTakesLittleMemory(t *testing.T) {
	const hosts, limit = 100, 54 << 10 // the collector lets the heap grow to twice that
	applyFiles(t, 1, 1, nil)
	before := memoryStats()
	var during runtime.MemStats
	applyFiles(t, hosts, 20, func() { during = memoryStats() })
	if each := (during.HeapAlloc - before.HeapAlloc) / hosts; each > limit {
		t.Errorf("a host with 20 tasks holds %d bytes, want at most %d", each, limit)
	}
}

// BenchmarkHosts builds and applies a play of 20 tasks. Peak memory is that of the
// process, so it only holds for the largest case so far.
func BenchmarkHosts(b *testing.B) {
	usage := func() (cpu time.Duration, peakKiB float64) {
		var r syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
			b.Fatal(err)
		}
		peakKiB = float64(r.Maxrss)
		if runtime.GOOS == "darwin" {
			peakKiB /= 1024
		}
		return time.Duration(r.Utime.Nano() + r.Stime.Nano()), peakKiB
	}
	for _, hosts := range []int{1000, 10000} {
		b.Run(fmt.Sprint(hosts), func(b *testing.B) {
			b.ReportAllocs()
			before, _ := usage()
			for b.Loop() {
				applyFiles(b, hosts, 20, nil)
			}
			after, peak := usage()
			b.ReportMetric((after-before).Seconds()/float64(b.N), "cpu-s/op")
			b.ReportMetric(peak/float64(hosts), "peak-KiB/host")
		})
	}
}
