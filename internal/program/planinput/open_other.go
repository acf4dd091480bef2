//go:build !linux

package planinput

func hasWriter(string) (has, known bool) { return false, false }
