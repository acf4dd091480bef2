package workload

import (
	"fmt"
	"strings"
)

// YAMLInventory returns an inventory of n local hosts, named host1, host2 and so on.
func YAMLInventory(n int) string {
	return "all:\n  hosts:\n" + Numbered(n, "    host%d: {ansible_connection: local, number: %[1]d}\n")
}

// INIInventory is like [YAMLInventory], in the other format.
func INIInventory(n int) string {
	return Numbered(n, "host%d ansible_connection=local number=%[1]d\n")
}

// Numbered repeats a format with the numbers from 1 to n.
func Numbered(n int, format string) string {
	var all strings.Builder
	for i := range n {
		fmt.Fprintf(&all, format, i+1)
	}
	return all.String()
}
