// Package sshconnection lets a probe find the SSH connection that it runs in.
package sshconnection

// Find is a script that sets $1 and $2 to the address and port of the client,
// and $3 and $4 to those of the host, as sshd(8) puts them into SSH_CONNECTION.
// They are unset if the run did not come by SSH. sudo(8) removes the variable,
// so the script also looks in the environment of its ancestors.
const Find = `c=${SSH_CONNECTION-} q=$$
while [ -z "$c" ] && [ "$q" -gt 1 ]; do
	c=$(tr '\000' '\n' <"/proc/$q/environ" | sed -n 's/^SSH_CONNECTION=//p') &&
	q=$(sed -n 's/^PPid:[[:blank:]]*//p' "/proc/$q/status") || exit
done
set -f
set -- $c
`
