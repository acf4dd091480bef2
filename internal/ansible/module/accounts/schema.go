package accounts

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{userModule(), groupModule()}
}

func userModule() module.Module {
	return module.Module{
		Names: []string{"user"}, Run: manageUser,
		Params: []module.Param{
			{Name: "name", Aliases: []string{"user"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "uid", Type: module.Integer},
			{Name: "non_unique", Type: module.Boolean, Default: false},
			{Name: "uid_min", Type: module.Integer},
			{Name: "uid_max", Type: module.Integer},
			{Name: "system", Type: module.Boolean, Default: false},
			{Name: "local", Type: module.Boolean},
			{Name: "seuser"},
			{Name: "group"},
			{Name: "groups", Type: module.List},
			{Name: "append", Type: module.Boolean, Default: false},
			{Name: "comment"},
			{Name: "shell", Type: module.Path},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "remove", Type: module.Boolean, Default: false},
			{Name: "home", Type: module.Path},
			{Name: "create_home", Aliases: []string{"createhome"}, Type: module.Boolean, Default: true},
			{Name: "move_home", Type: module.Boolean, Default: false},
			{Name: "skeleton", Full: true},
			{Name: "umask"},
			{Name: "password", Secret: true},
			{Name: "update_password", Default: "always", Choices: []string{"always", "on_create"}},
			{Name: "password_lock", Type: module.Boolean},
			{Name: "expires"},
			{Name: "password_expire_min", Type: module.Integer},
			{Name: "password_expire_max", Type: module.Integer},
			{Name: "password_expire_warn", Type: module.Integer},
			{Name: "password_expire_account_disable", Type: module.Integer},
			{Name: "generate_ssh_key", Type: module.Boolean},
			{Name: "ssh_key_bits", Type: module.Integer, Default: 0},
			{Name: "ssh_key_type", Default: "rsa"},
			{Name: "ssh_key_file", Type: module.Path},
			{Name: "ssh_key_comment"},
			{Name: "ssh_key_passphrase", Secret: true},
			{Name: "hidden", Type: module.Boolean, NoEffect: true},
			{Name: "login_class", NoEffect: true},
			{Name: "authorization", NoEffect: true},
			{Name: "profile", NoEffect: true},
			{Name: "role", NoEffect: true},
		},
	}
}

func groupModule() module.Module {
	return module.Module{
		Names: []string{"group"}, Run: manageGroup,
		Params: []module.Param{
			{Name: "name", Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "gid", Type: module.Integer},
			{Name: "non_unique", Type: module.Boolean, Default: false},
			{Name: "gid_min", Type: module.Integer},
			{Name: "gid_max", Type: module.Integer},
			{Name: "system", Type: module.Boolean, Default: false},
			{Name: "local", Type: module.Boolean, Default: false},
			{Name: "force", Type: module.Boolean, Default: false},
		},
		Rules: []module.Rule{module.RequiredIf("non_unique", true, "gid")},
	}
}
