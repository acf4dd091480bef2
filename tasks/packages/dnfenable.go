package packages

import (
	"strings"

	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// spare sets $spare to the ID of the first of o.Repositories that the host defines
// and has disabled, or to "", and $spare_file to the file that defines it.
func (o DNFOptions) spare() sh.Script {
	if len(o.Repositories) == 0 {
		return "spare="
	}
	return `spare=
for pattern in ` + words(o.Repositories) + `; do
	for spare_file in /etc/yum.repos.d/*.repo; do
		[ -f "$spare_file" ] || continue
		for id in $(awk '/^\[/ { id = substr($0, 2, index($0, "]") - 2) } ` + pkglists.DisabledLine + ` { print id }' "$spare_file"); do
			case $id in $pattern) spare=$id; break 3 ;; esac
		done
	done
done`
}

// enable enables the spare repository if it has one of the packages and no enabled
// repository does. It is tried first, because an enabled repository that cannot be
// reached breaks every later dnf command. Minimal hosts have no dnf config-manager.
func (d dnf) enable(s Set, specs []string) sh.Script {
	query := d.run(s.age()) + ` "$@" repoquery --qf '%{name}\n' ` + words(bare(specs))
	return s.DNF.spare() + `
names() { found=$(` + query + `) && printf '%s\n' $found | sort -u; }
if [ -n "$spare" ] && without=$(names) && [ "$without" != "$(printf '%s\n' ` + words(bare(specs)) + ` | sort -u)" ] &&
	with=$(names "--enablerepo=$spare") && [ "$with" != "$without" ]
then
	echo "enabling the repository $spare" >&2
	if [ "$spare_file" = /etc/yum.repos.d/redhat.repo ]; then
		subscription-manager repos "--enable=$spare" >&2
	else
		sed -i --follow-symlinks "/^\[$spare\]/,/^\[/ s/^enabled *=.*/enabled=1/" "$spare_file"
	fi
fi`
}

// previewEnable announces what [dnf.enable] may do.
func (o DNFOptions) previewEnable(missing []string) sh.Script {
	return sh.Group(o.spare() + "\n" + `[ -z "$spare" ] || echo "enables the repository $spare, unless the enabled ones have" ` + sh.Word(strings.Join(missing, " ")))
}
