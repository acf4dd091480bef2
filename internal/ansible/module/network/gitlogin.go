package network

import (
	"net/url"
	"strings"

	"github.com/hrun-dev/hrun/internal/ansible/module"
	"github.com/hrun-dev/hrun/internal/hosttask/login"
	"github.com/hrun-dev/hrun/internal/hosttask/web"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// login returns the server and the credentials in the repository's URL, if it has any.
func (g checkout) login() (server string, user *url.Userinfo, ok bool) {
	u, err := url.Parse(g.Repo)
	if err != nil || u.User == nil || u.Scheme != "http" && u.Scheme != "https" {
		return "", nil, false
	}
	return u.Scheme + "://" + u.Host, u.User, true
}

// address sets $repo to the URL that git is given, and $stored to the one that the clone keeps.
// git passes URLs to other programs as arguments, so it gets credentials from a helper instead.
func (g checkout) address() sh.Script {
	server, user, ok := g.login()
	if !ok {
		return "repo=" + sh.Word(g.Repo) + "\n" + module.If(strings.HasPrefix(g.Repo, "~"), "repo=file://$(printf %s "+login.Word(g.Repo)+")\n") + "stored=$repo\n"
	}
	password, given := user.Password() // if not, the user's own helpers come first
	answer := "username=" + user.Username() + "\npassword=" + password
	helper := "credential." + server + ".helper="
	return "repo=" + sh.Word(web.Public(g.Repo)) + " stored=" + sh.Word(g.Repo) + "\nexport hrun_credentials=" + sh.Word(answer) + `
g() { "$program" ` + module.If(given, sh.Cmd("-c", helper)+" ") +
		sh.Cmd("-c", helper+`!f() { [ "$1" != get ] || printf '%s\n' "$hrun_credentials"; }; f`) + ` "$@"; }
`
}

// storeAddress gives the remote its URL with the credentials, as Ansible leaves it for later
// commands. "git config" would take that as an argument, so the file is edited.
func (g checkout) storeAddress() sh.Script {
	quote := strings.NewReplacer(`\`, `\\`, `"`, `\"`).Replace
	section := `[remote "` + quote(g.Remote) + `"]`
	return `if [ "$PWD" -ef "$dest" ]; then
	config=$(g rev-parse --git-path config) && cp -p "$config" "$config.hrun" &&
	section=` + sh.Word(section) + " line=" + sh.Word(`url = "`+quote(g.Repo)+`"`) + ` awk '/^\[/ { inside = $0 == ENVIRON["section"] }
		{ print (inside && $1 == "url" ? "\t" ENVIRON["line"] : $0) }' "$config" >"$config.hrun" && mv "$config.hrun" "$config" || exit
fi
`
}
