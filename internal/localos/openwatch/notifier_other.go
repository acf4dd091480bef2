//go:build !linux

package openwatch

type notifier struct{}

func (*notifier) add(string) bool      { return false }
func (*notifier) stop() map[string]int { return nil }
