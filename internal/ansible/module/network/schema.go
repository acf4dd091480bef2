package network

import (
	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/ansible/module/filecall"
)

// Modules returns the modules of this package.
func Modules() []module.Module {
	return []module.Module{uriModule(), getURLModule(), gitModule()}
}

func uriModule() module.Module {
	return module.Module{
		Names: []string{"uri"}, Run: uri,
		Asks: true,
		Params: requestParams([]module.Param{
			{Name: "url_username", Aliases: []string{"user"}},
			{Name: "method", Default: "GET"},
			{Name: "body", Type: module.Raw},
			{Name: "body_format", Default: "raw", Choices: []string{"raw", "form-urlencoded", "json", "form-multipart"}},
			{Name: "src", Type: module.Path},
			{Name: "remote_src", Type: module.Boolean, Default: false},
			{Name: "status_code", Type: module.List, Items: module.Integer, Default: "200"},
			{Name: "return_content", Type: module.Boolean, Default: false},
			{Name: "follow_redirects", Default: "safe", Choices: []string{"safe", "all", "none", "urllib2", "yes", "no"}},
			{Name: "creates", Type: module.Path},
			{Name: "removes", Type: module.Path},
			{Name: "ca_path", Type: module.Path},
			{Name: "unix_socket", Type: module.Path},
			{Name: "dest", Type: module.Path},
			{Name: "timeout", Type: module.Integer, Default: 30},
		}),
		Rules: []module.Rule{module.Exclusive("body", "src")},
	}
}

func getURLModule() module.Module {
	return module.Module{
		Names: []string{"get_url"}, Run: getURL,
		Params: requestParams([]module.Param{
			{Name: "url_username", Aliases: []string{"username"}},
			{Name: "checksum"},
			{Name: "backup", Type: module.Boolean, Default: false},
			{Name: "tmp_dest", Type: module.Path},
			{Name: "dest", Type: module.Path, Required: true},
			{Name: "timeout", Type: module.Integer, Default: 10},
		}),
	}
}

func gitModule() module.Module {
	return module.Module{
		Names: []string{"git"}, Run: git,
		Params: []module.Param{
			{Name: "repo", Aliases: []string{"name"}, Required: true},
			{Name: "dest", Type: module.Path},
			{Name: "version", Default: "HEAD"},
			{Name: "remote", Default: "origin"},
			{Name: "refspec"},
			{Name: "reference"},
			{Name: "depth", Type: module.Integer},
			{Name: "force", Type: module.Boolean, Default: false},
			{Name: "clone", Type: module.Boolean, Default: true},
			{Name: "update", Type: module.Boolean, Default: true},
			{Name: "bare", Type: module.Boolean, Default: false},
			{Name: "recursive", Type: module.Boolean, Default: true},
			{Name: "single_branch", Type: module.Boolean, Default: false},
			{Name: "track_submodules", Type: module.Boolean, Default: false},
			{Name: "separate_git_dir", Type: module.Path},
			{Name: "umask", Type: module.Raw},
			{Name: "executable", Type: module.Path, Default: "git", Lenient: true},
			{Name: "archive", Type: module.Path},
			{Name: "archive_prefix"},
			{Name: "accept_hostkey", Type: module.Boolean, Default: false},
			{Name: "accept_newhostkey", Type: module.Boolean, Default: false},
			{Name: "key_file", Type: module.Path},
			{Name: "ssh_opts"},
			{Name: "verify_commit", Type: module.Boolean, Default: false},
			{Name: "gpg_allowlist", Aliases: []string{"gpg_whitelist"}, Type: module.List},
		},
		Rules: []module.Rule{
			module.Exclusive("separate_git_dir", "bare"),
			module.Exclusive("accept_hostkey", "accept_newhostkey"),
			module.RequiredBy("archive_prefix", "archive"),
		},
	}
}

// requestParams adds the parameters of a request to a module's own.
func requestParams(own []module.Param) []module.Param {
	return filecall.Params(append(own, []module.Param{
		{Name: "url", Required: true},
		{Name: "url_password", Aliases: []string{"password"}, Secret: true},
		{Name: "force_basic_auth", Type: module.Boolean, Default: false},
		{Name: "use_gssapi", Type: module.Boolean, Default: false},
		{Name: "use_netrc", Type: module.Boolean, Default: true},
		{Name: "force", Type: module.Boolean, Default: false},
		{Name: "headers", Type: module.Mapping},
		{Name: "unredirected_headers", Type: module.List},
		{Name: "http_agent", Default: "ansible-httpget"},
		{Name: "use_proxy", Type: module.Boolean, Default: true},
		{Name: "decompress", Type: module.Boolean, Default: true},
		{Name: "validate_certs", Type: module.Boolean, Default: true},
		{Name: "client_cert", Type: module.Path},
		{Name: "client_key", Type: module.Path},
		{Name: "ciphers", Type: module.List},
	}...))
}
