package secret

import "testing"

func TestPasswordNeverChanges(t *testing.T) {
	for stored, want := range map[string]string{"päss word\n": "päss word\n", "\xff\x00key": "vYWKSO0CUyMSfZ9uxTUdoITlV7Iwf6JV"} {
		if got := Password(stored); got != want {
			t.Errorf("%q gives %q, want %q", stored, got, want)
		}
	}
}
