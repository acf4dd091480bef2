// Package user manages the local users and groups in /etc/passwd and
// /etc/group. It never changes accounts from other sources, such as LDAP: Plan
// returns a [ForeignError] for them.
//
// The tasks need useradd, usermod, groupadd and related tools, which are part
// of the Debian and RHEL base systems and of Alpine's "shadow" package. On a
// host with only the busybox tools, Plan returns a [ToolsError] if anything
// must change.
package user
