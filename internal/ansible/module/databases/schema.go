package databases

import "github.com/hrun-dev/hrun/internal/ansible/module"

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{
		postgresqlDBModule(), postgresqlUserModule(), postgresqlPrivsModule(), postgresqlMembershipModule(),
		postgresqlExtModule(), postgresqlQueryModule(), postgresqlSchemaModule(), mysqlDBModule(), mysqlUserModule(),
	}
}

func postgresqlDBModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_db"}, Run: postgresqlDB, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "name", Aliases: []string{"db"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "dump", "restore", "rename"}},
			{Name: "owner"},
			{Name: "template"},
			{Name: "encoding"},
			{Name: "lc_collate"},
			{Name: "lc_ctype"},
			{Name: "tablespace", Type: module.Path},
			{Name: "conn_limit"},
			{Name: "comment"},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "maintenance_db"},
			{Name: "target", Type: module.Path},
			{Name: "target_opts"},
			{Name: "dump_extra_args"},
		}),
	}
}

func postgresqlUserModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_user"}, Run: postgresqlUser, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "name", Aliases: []string{"user"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "password", Secret: true},
			{Name: "encrypted", Type: module.Boolean, Default: true},
			{Name: "no_password_changes", Type: module.Boolean, Default: false},
			{Name: "role_attr_flags"},
			{Name: "conn_limit", Type: module.Integer},
			{Name: "expires"},
			{Name: "comment"},
			{Name: "login_db", Aliases: []string{"db"}},
			{Name: "priv"},
			{Name: "groups", Type: module.List},
			{Name: "fail_on_user", Aliases: []string{"fail_on_role"}, Type: module.Boolean, Default: true},
		}),
	}
}

func postgresqlPrivsModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_privs"}, Run: postgresqlPrivs, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "login_db", Aliases: []string{"db", "database"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "privs", Aliases: []string{"priv"}},
			{
				Name: "type", Default: "table",
				Choices: []string{
					"table", "sequence", "function", "procedure", "type", "schema", "database", "language", "tablespace", "group",
					"foreign_data_wrapper", "foreign_server", "default_privs",
				},
				Bridged: []string{"parameter"},
			},
			{Name: "objs", Aliases: []string{"obj"}},
			{Name: "schema"},
			{Name: "roles", Aliases: []string{"role"}, Required: true},
			{Name: "fail_on_role", Type: module.Boolean, Default: true},
			{Name: "target_roles"},
			{Name: "grant_option", Aliases: []string{"admin_option"}, Type: module.Boolean},
			{Name: "password", Secret: true},
		}),
	}
}

func postgresqlMembershipModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_membership"}, Run: postgresqlMembership, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "login_db", Aliases: []string{"db"}},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "exact"}},
			{Name: "groups", Aliases: []string{"group", "source_role", "source_roles"}, Type: module.List, Required: true},
			{Name: "target_roles", Aliases: []string{"target_role", "user", "users"}, Type: module.List, Required: true},
			{Name: "fail_on_role", Type: module.Boolean, Default: true},
		}),
	}
}

func postgresqlExtModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_ext"}, Run: postgresqlExt, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "login_db", Aliases: []string{"db"}, Required: true},
			{Name: "name", Aliases: []string{"ext"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "schema"},
			{Name: "cascade", Type: module.Boolean, Default: false},
			{Name: "version", Default: "latest"},
		}),
	}
}

func postgresqlQueryModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_query"}, Run: postgresqlQuery, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "login_db", Aliases: []string{"db"}},
			{Name: "query", Type: module.Raw, Required: true},
			{Name: "positional_args", Type: module.List},
			{Name: "named_args", Type: module.Mapping},
			{Name: "autocommit", Type: module.Boolean, Default: false},
			{Name: "search_path", Type: module.List},
		}),
		Rules: []module.Rule{module.Exclusive("positional_args", "named_args")},
	}
}

func postgresqlSchemaModule() module.Module {
	return module.Module{
		Names: []string{"postgresql_schema"}, Run: postgresqlSchema, Server: "login_host",
		Params: postgresqlParams([]module.Param{
			{Name: "login_db", Aliases: []string{"db", "database"}},
			{Name: "name", Aliases: []string{"schema"}, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "owner"},
			{Name: "cascade_drop", Type: module.Boolean, Default: false},
		}),
	}
}

func mysqlDBModule() module.Module {
	return module.Module{
		Names: []string{"mysql_db"}, Run: mysqlDB, Server: "login_host",
		Params: mysqlParams([]module.Param{
			{Name: "name", Aliases: []string{"db"}, Type: module.List, Required: true},
			{Name: "state", Default: "present", Choices: []string{"present", "absent", "import", "dump"}},
			{Name: "encoding"},
			{Name: "collation"},
			{Name: "target", Type: module.Path},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "single_transaction", Type: module.Boolean, Default: false},
			{Name: "quick", Type: module.Boolean, Default: true},
			{Name: "hex_blob", Type: module.Boolean, Default: false},
			{Name: "skip_lock_tables", Type: module.Boolean, Default: false},
			{Name: "ignore_tables", Type: module.List},
			{Name: "dump_extra_args"},
		}),
	}
}

func mysqlUserModule() module.Module {
	return module.Module{
		Names: []string{"mysql_user"}, Run: mysqlUser, Server: "login_host",
		Params: mysqlParams([]module.Param{
			{Name: "name", Aliases: []string{"user"}, Required: true},
			{Name: "host"},
			{Name: "host_all", Type: module.Boolean, Default: false},
			{Name: "state", Default: "present", Choices: []string{"present", "absent"}},
			{Name: "password", Secret: true},
			{Name: "encrypted", Type: module.Boolean, Default: false},
			{Name: "update_password", Default: "always", Choices: []string{"always", "on_create"}, Bridged: []string{"on_new_username"}},
			{Name: "plugin"},
			{Name: "plugin_auth_string", Secret: true},
			{Name: "plugin_hash_string", Secret: true},
			{Name: "priv", Type: module.Raw},
			{Name: "append_privs", Type: module.Boolean, Default: false},
			{Name: "subtract_privs", Type: module.Boolean, Default: false},
			{Name: "column_case_sensitive", Type: module.Boolean, Default: true},
			{Name: "tls_requires", Type: module.Mapping},
		}),
		Rules: []module.Rule{
			module.Exclusive("append_privs", "subtract_privs"),
			module.Exclusive("plugin_auth_string", "plugin_hash_string"),
		},
	}
}

// postgresqlParams adds the parameters for the connection to a module's own.
func postgresqlParams(own []module.Param) []module.Param {
	return append(own, []module.Param{
		{Name: "login_host", Aliases: []string{"host"}},
		{Name: "login_port", Aliases: []string{"port"}, Type: module.Integer, Default: 5432},
		{Name: "login_unix_socket", Aliases: []string{"unix_socket"}},
		{Name: "login_user", Aliases: []string{"login"}, Default: "postgres"},
		{Name: "login_password", Secret: true},
		{Name: "ssl_mode", Choices: []string{"prefer", "allow", "disable", "require", "verify-ca", "verify-full"}},
		{Name: "ca_cert", Aliases: []string{"ssl_rootcert"}, Full: true},
		{Name: "ssl_cert", Type: module.Path, Full: true},
		{Name: "ssl_key", Type: module.Path, Full: true},
		{Name: "connect_params", Type: module.Mapping},
		{Name: "session_role"},
		{Name: "trust_input", Type: module.Boolean, Default: true},
	}...)
}

// mysqlParams adds the parameters for the connection to a module's own.
func mysqlParams(own []module.Param) []module.Param {
	return append(own, []module.Param{
		{Name: "login_host"},
		{Name: "login_port", Type: module.Integer},
		{Name: "login_unix_socket"},
		{Name: "login_user"},
		{Name: "login_password", Secret: true},
		{Name: "config_file", Type: module.Path},
		{Name: "check_implicit_admin", Type: module.Boolean, Default: false},
	}...)
}
