package inventory

import (
	"fmt"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// largeInventories returns a script and a YAML file, by name.
func largeInventories(hosts int) map[string]string {
	variables := func(format, between string, count int) string {
		all := make([]string, count)
		for i := range all {
			all[i] = fmt.Sprintf(format, i, "value")
		}
		return strings.Join(all, between)
	}
	var names, script, yaml strings.Builder
	of60, of20 := variables(`"v%02d": "%s"`, ", ", 60), variables("      v%02d: %s\n", "", 20)
	for i := range hosts {
		separator := ""
		if i > 0 {
			separator = ","
		}
		fmt.Fprintf(&names, "%s\"h%05d\"", separator, i)
		fmt.Fprintf(&script, "%s\"h%05d\": {%s}", separator, i, of60)
		fmt.Fprintf(&yaml, "    h%05d:\n%s", i, of20)
	}
	return map[string]string{
		"script":   fmt.Sprintf("#!/bin/sh\ntail -n +4 \"$0\"\nexit\n{\"web\": {\"hosts\": [%s]}, \"_meta\": {\"hostvars\": {%s}}}\n", names.String(), script.String()),
		"file.yml": "web:\n  hosts:\n" + yaml.String(),
	}
}

// BenchmarkLoad reads inventories of 10,000 hosts, as a cloud has them. The peak memory is
// that of the process on Linux, so run one case at a time, with -benchtime 1x.
func BenchmarkLoad(b *testing.B) {
	const hosts = 10_000
	for name, text := range largeInventories(hosts) {
		path := filepath.Join(b.TempDir(), name)
		write(b, path, text)
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if inv, err := Load(path); err != nil || len(inv.Hosts()) != hosts {
					b.Fatal(err)
				}
			}
			var usage syscall.Rusage
			if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(float64(usage.Maxrss)/1024, "peak-MB")
		})
	}
}
