package convert_test

import (
	"fmt"
	"runtime"
	"strings"
	"testing"
)

func TestMemoryGrowsLikeTheInput(t *testing.T) {
	repeat := func(count int, format string) string {
		var all strings.Builder
		for i := range count {
			fmt.Fprintf(&all, format, i)
		}
		return all.String()
	}
	for name, files := range map[string]func(size int) []string{
		"handlers": func(size int) []string {
			return []string{
				"tasks/main.yml", repeat(2*size, "- {copy: {dest: /f%[1]d, content: a}, notify: h%[1]d}\n"),
				"handlers/main.yml", repeat(2*size, "- {name: h%d, command: id}\n"),
			}
		},
		"roles": func(size int) []string {
			all := []string{"site.yml", "- hosts: all\n  roles:\n" + repeat(size, "  - r%d\n")}
			for i := range size {
				all = append(all, fmt.Sprintf("roles/r%d/tasks/main.yml", i), "- command: id\n")
			}
			return all
		},
		"parentheses": func(size int) []string {
			return []string{"tasks/main.yml", `- debug: {msg: "{{ ` + strings.Repeat("(", 200*size) + "1" + strings.Repeat(")", 200*size) + ` }}"}`}
		},
	} {
		allocated := func(size int) uint64 {
			var before, after runtime.MemStats
			runtime.ReadMemStats(&before)
			if _, err := role(t, files(size)...); err != nil {
				t.Fatal(err)
			}
			runtime.ReadMemStats(&after)
			return after.TotalAlloc - before.TotalAlloc
		}
		allocated(1) // compiles the regular expressions
		if few, many := allocated(10), allocated(100); many > 16*few {
			t.Errorf("%s: %d bytes, and %d for ten times the input", name, few, many)
		}
	}
}
