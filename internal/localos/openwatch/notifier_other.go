//go:build !linux

package openwatch

type notifier struct{}

func (*notifier) add(string) bool    { return false }
func (*notifier) queued() int        { return 0 }
func (*notifier) stop([]mark) []Read { return nil }

// Unread only calls the function.
func Unread(_ []string, fn func()) map[string]bool {
	fn()
	return nil
}
