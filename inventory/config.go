package inventory

import (
	"cmp"
	"context"

	"github.com/hrun-dev/hrun/internal/config/ansiblecfg"
)

// Config holds the settings from ansible.cfg and the ANSIBLE_* environment variables. As
// [Sources.Config], it supplies the connection settings that the inventory leaves open;
// applying the exported fields is up to the caller. The zero value sets nothing.
type Config struct {
	File     string    // the ansible.cfg that was read; empty if none
	Settings []Setting // everything that is set and understood

	Inventory          []string // absolute paths, like all others
	RolesPath          []string
	VaultPasswordFiles []string
	VaultIDs           []string // the same files as LABEL@FILE
	VaultLabel         string   // for a vault password without a label; empty means "default"
	BecomePasswordFile string
	LoginPasswordFile  string // connection_password_file
	Forks              int    // 0 if unset
	Timeout            int    // in seconds; 0 if unset

	AskPass, AskBecomePass, AskVaultPass bool

	defaults ansiblecfg.Defaults
}

// Setting is one setting of a [Config], as it is written.
type Setting struct {
	Name, Value string
	Source      string // file:line, or the name of an environment variable
}

// FindConfig returns the absolute path of the ansible.cfg that Ansible would use, or "":
// the first of $ANSIBLE_CONFIG, ./ansible.cfg, ~/.ansible.cfg and /etc/ansible/ansible.cfg
// that can be read. It skips a world-writable working directory with a warning, because
// the file can name programs to run.
func (s Sources) FindConfig(getenv func(string) string) string { return s.configReader(getenv).Find() }

// ReadConfig reads an ansible.cfg, unless file is empty, and the environment, which
// overrides it. It skips settings that have no counterpart in hrun, with a warning if they
// decide the hosts, the user or the values. Errors name the line or the environment
// variable. See also [Sources.FindConfig].
func (s Sources) ReadConfig(file string, getenv func(string) string) (Config, error) {
	read, err := s.configReader(getenv).Read(file)
	if read == nil {
		return Config{}, err
	}
	c := Config{
		File: file, Inventory: read.Inventory, RolesPath: read.RolesPath, Forks: read.Forks, Timeout: read.Timeout,
		VaultPasswordFiles: read.VaultPasswordFiles, VaultIDs: read.VaultIDs, VaultLabel: read.VaultLabel,
		BecomePasswordFile: read.BecomePasswordFile, LoginPasswordFile: read.LoginPasswordFile,
		AskPass: read.AskPass, AskBecomePass: read.AskBecomePass, AskVaultPass: read.AskVaultPass,
		defaults: read.Defaults,
	}
	for _, setting := range read.Settings {
		c.Settings = append(c.Settings, Setting(setting))
	}
	return c, err
}

func (s Sources) configReader(getenv func(string) string) ansiblecfg.Reader {
	return ansiblecfg.Reader{Context: cmp.Or(s.Context, context.Background()), Getenv: getenv, Warn: s.Warn}
}
