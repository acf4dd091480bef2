package routekey

import "testing"

func TestLogin(t *testing.T) {
	for _, want := range []string{"", "ann", `DOMAIN\ann "b"`} {
		if user, port := Login(New(want, 2222, "gate\x00box")); user != want || port != 2222 {
			t.Errorf("%q: got %q and %d", want, user, port)
		}
	}
	for _, key := range []string{"", "ssh_config: line 3", `ssh "ann" 22`} {
		if user, port := Login(key); user != "" || port != 0 {
			t.Errorf("%q: got %q and %d", key, user, port)
		}
	}
}
