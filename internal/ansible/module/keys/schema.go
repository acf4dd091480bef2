package keys

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{privateKeyModule()}
}

func privateKeyModule() module.Module {
	return module.Module{
		Names: []string{"openssl_privatekey"}, Run: privateKey,
		Lacks: []string{"diff"},
		Params: []module.Param{
			{Name: "path", Type: module.Path, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{
				Name: "type", Default: "RSA",
				Choices: []string{"RSA", "ECC", "Ed25519"},
				Bridged: []string{"DSA", "Ed448", "X25519", "X448"},
			},
			{Name: "size", Type: module.Integer, Default: 4096},
			{
				Name:    "curve",
				Choices: []string{"secp256r1", "secp384r1", "secp521r1"},
				Bridged: []string{
					"secp224r1", "secp256k1", "secp192r1", "brainpoolP256r1", "brainpoolP384r1", "brainpoolP512r1", "sect163k1",
					"sect163r2", "sect233k1", "sect233r1", "sect283k1", "sect283r1", "sect409k1", "sect409r1", "sect571k1",
					"sect571r1",
				},
			},
			{Name: "mode", Type: module.Raw},
			{Name: "owner"},
			{Name: "group"},
		},
		Rules: []module.Rule{module.RequiredIf("type", "ECC", "curve")},
	}
}
