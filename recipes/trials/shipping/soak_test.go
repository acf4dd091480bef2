//go:build lab && soak

package shipping_test

import "testing"

func TestSoakKilledShipping(t *testing.T) {
	s := startShop(t)
	s.killAfter(t, "/secrets")
	s.byProgram(t, true)
	s.wantGreeting(t, "first")
	for _, task := range []string{"directory /opt/shop", "tree /opt/shop", "/files/shop", "link /opt/shop/current", "restart shop", "shop is healthy", "/opt/shop/healthy"} {
		s.edit(t, task)
		s.killAfter(t, task)
		s.byCommand(t, true)
		s.wantGreeting(t, task)
	}

	t.Log("a bad release that a killed run has started is not one to go back to")
	s.edit(t, "bad", "SELECT 1", "SELECT missing")
	s.killAfter(t, "restart shop")
	s.byCommand(t, false)
	s.wantGreeting(t, "/opt/shop/healthy")

	t.Log("a killed rollback")
	s.killAfter(t, "shop is healthy")
	s.edit(t, "/opt/shop/healthy")
	s.byCommand(t, true)
	s.wantGreeting(t, "/opt/shop/healthy")
	if left := s.byCommand(t, true); len(left) > 0 {
		t.Errorf("a second run has changes:\n%s", left)
	}
}
