//go:build !linux

package pin

func hasWriter(string) (has, known bool) { return false, false }
