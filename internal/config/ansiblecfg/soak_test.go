//go:build soak

package ansiblecfg_test

import (
	"path/filepath"
	"testing"

	"github.com/hrun-dev/hrun/internal/ansible/playbooktest"
)

func TestSoakEveryCurrentSettingIsClassified(t *testing.T) {
	dir, err := playbooktest.InstallCurrent()
	if err != nil {
		t.Fatal(err)
	}
	checkSettings(t, filepath.Join(dir, "bin/ansible-config"))
}
