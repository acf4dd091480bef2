// Package playbooktest compares hrun with recordings of the real Ansible.
//
// A case is internal/ansible/testdata/AREA/NAME.yml, or NAME.txtar or a directory NAME with
// a site.yml. It runs on "hosts: all", checks its effects with assert, and stays within
// {{ dir }}, the host's own directory, and {{ shared }}, unless it runs in a container.
// NAME.recorded has each host's tasks, statuses and debug messages. In internal/ansible:
//
//	go test -tags lab,soak -run TestSoakRecordings/AREA/NAME -update  # record
//	go test -run TestPlaybooks/AREA/NAME                              # run hrun
//	go test -tags lab -run TestLabPlaybooks/AREA/NAME                 # ... in a container
//	go test -tags lab,soak -run TestSoakPlaybooks/AREA/NAME           # ... a soak case
//
// Most cases run a second time on a hardened host (see [Hardened]):
//
//	go test -tags lab,soak -run TestSoakHardenedRecordings/AREA/NAME -update
//	go test -tags lab -run TestLabHardenedPlaybooks/AREA/NAME        # the quick ones
//	go test -tags lab,soak -run TestSoakHardenedPlaybooks/AREA/NAME  # the others
//
// Lines of the form "# test: OPTION", at the top of the playbook or the archive, set options:
//
//	hosts a b c      the hosts; by default "one", or those of the case's file "inventory"
//	flags ...        --tags, --skip-tags, --limit, -e, --force-handlers, --start-at-task,
//	                 --vault-password-file, and playbooks in place of site.yml
//	fails            the run is meant to fail
//	generated        the run may fail, and the files that it leaves are compared too; Ansible
//	                 has one fork, so that hosts edit a shared file in their order
//	check            first, hrun's check mode must succeed and change nothing
//	twice            a second run is recorded and compared too; {{ run }} is 1 or 2
//	current          record with the current release only, which has the community collections
//	old              record with 2.14 only
//	legacy           the same, and give hrun the values of 2.18 and earlier
//	needs WHAT...    skip unless this machine has these: root, or programs
//	container        run as root on Debian 12, with systemd and without a route out
//	installed PKG... a container with these packages, less what they recommend
//	available PKG... a container in which apt can install these packages
//	alone            a container that no other case shares
//	hardened         a container that is reached over SSH as ops, with umask 027, PAM limits,
//	                 secure_path, requiretty and noexec on /tmp; see hardened.go
//	local            relies on a local connection, so it does not run again on a hardened host
//	uses PKG...      packages that the case needs, which the hardened host must install
//	soak             too slow for every day
//	differs TASK => STATUS because REASON
//	                 hrun reports another status on purpose: ok, changed, failed, rescued or
//	                 skipped; "changed,ok" gives one for each run
//	ends HOST TASK => STATUS because REASON
//	                 hrun reports one more task for the host
//
// The cases of an area that have the same installed packages share a container, so each
// must use names of its own. Skipped tasks are recorded, but not compared. Includes, meta
// and the implicit gathering of facts are left out unless they fail. A loop is one task.
package playbooktest
