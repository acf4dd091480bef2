// Package sshkeys has the modules authorized_key, known_hosts and openssh_keypair.
package sshkeys

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
)

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{authorizedKeyModule(), knownHostsModule(), opensshKeypairModule()}
}

func authorizedKeyModule() module.Module {
	return module.Module{
		Names: []string{"authorized_key"}, Run: authorizedKey,
		Params: []module.Param{
			{Name: "user", Required: true},
			{Name: "key", Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "path", Type: module.Path},
			{Name: "manage_dir", Type: module.Boolean, Default: true},
			{Name: "key_options"},
			{Name: "exclusive", Type: module.Boolean, Default: false},
			{Name: "comment"},
			{Name: "validate_certs", Type: module.Boolean, Default: true},
			{Name: "follow", Type: module.Boolean, Default: false},
		},
	}
}

func knownHostsModule() module.Module {
	return module.Module{
		Names: []string{"known_hosts"}, Run: knownHosts,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"host"}, Required: true},
			{Name: "key"},
			{Name: "path", Type: module.Path, Default: "~/.ssh/known_hosts"},
			{Name: "hash_host", Type: module.Boolean, Default: false},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
		},
	}
}

func opensshKeypairModule() module.Module {
	return module.Module{
		Names: []string{"openssh_keypair"}, Run: opensshKeypair,
		Params: filecall.Params([]module.Param{
			{Name: "path", Type: module.Path, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "type", Default: "rsa", Choices: []string{"rsa", "dsa", "ecdsa", "ed25519"}, Bridged: []string{"rsa1"}},
			{Name: "size", Type: module.Integer},
			{Name: "comment"},
			{Name: "passphrase", Secret: true},
			{Name: "force", Type: module.Boolean, Default: false},
			{
				Name: "regenerate", Default: "partial_idempotence",
				Choices: []string{"partial_idempotence", "full_idempotence", "never", "fail", "always"},
			},
			{Name: "backend", Default: "auto", Choices: []string{"auto", "opensshbin", "cryptography"}},
			{Name: "private_key_format", Default: "auto", Choices: []string{"auto", "ssh"}, Bridged: []string{"pkcs1", "pkcs8"}},
		}),
	}
}
