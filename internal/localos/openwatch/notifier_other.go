//go:build !linux

package openwatch

type notifier struct{}

func (*notifier) add(string) bool    { return false }
func (*notifier) queued() int        { return 0 }
func (*notifier) stop([]mark) []Read { return nil }

// FirstUse watches nothing.
type FirstUse struct{}

// WatchFirstUse does nothing.
func WatchFirstUse([]string) FirstUse { return FirstUse{} }

// Stop returns nil, since any file may have been read.
func (FirstUse) Stop() (unread map[string]bool) { return nil }
