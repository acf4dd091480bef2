//go:build lab

package shipping_test

import (
	"testing"

	"github.com/hrun-dev/hrun/examples/shop/deploy"
	"github.com/hrun-dev/hrun/recipes/recipestest/containertest"
	"github.com/hrun-dev/hrun/recipes/vm"
	"github.com/hrun-dev/hrun/runner"
)

func TestLabShopDatabase(t *testing.T) {
	c := containertest.Start(t, "[db]\ndb1\n[web]\nweb1\n", vm.Parameters{Packages: []string{"nftables", "postgresql"}})
	options := c.Options()
	options.Limit = "db"
	apply := func() error {
		_, err := runner.New(c.Inventory, options).Apply(t.Context(), deploy.Recipe{Domain: "shop.test"})
		return err
	}
	must(t, apply())

	t.Log("a failed backup leaves the last one")
	const checksum = "pg_restore -l /var/backups/shop/shop.dump >/dev/null && cksum /var/backups/shop/shop.dump || :"
	good := c.Sh("db1", "systemctl start shop-backup || exit\n"+checksum)
	left := c.Sh("db1", "systemctl stop postgresql@15-main && ! systemctl start shop-backup || exit\n"+checksum)
	if good == "" || left != good {
		t.Errorf("the backup was %q, and is now %q", good, left)
	}

	t.Log("a stopped server is started")
	if err := apply(); err != nil {
		t.Error(err)
	}

	t.Log("a bad setting fails the restart, and its correction repeats it")
	c.Sh("db1", "systemctl start postgresql@15-main && cd /etc/postgresql/15/main/conf.d && rm shop.conf && echo 'shared_buffers = lots' >bad.conf")
	if apply() == nil {
		t.Fatal("the run has succeeded")
	}
	c.Sh("db1", "rm /etc/postgresql/15/main/conf.d/bad.conf")
	must(t, apply())
	c.Sh("db1", "pg_isready")
}
