package tasks

import "github.com/hrun-dev/hrun/tasks/sh"

// A Write describes a [Change] that does nothing but create or replace one regular file. The
// runner stages and syncs consecutive writes to one directory together, which saves most of
// their processes. It is only an optimization: the runner may run the steps instead at any time.
//
// In place of running the probe again before the change, the runner checks that the file is
// still [Write.Old]. So the plan must depend on nothing else that may change during a run.
type Write struct {
	// Probe and Steps are what the write stands in for. It is ignored unless the task has the
	// same probe, and the change has steps with the same scripts. So a task that extends
	// another one does not inherit a wrong write. Steps must be a copy.
	Probe sh.Script
	Steps []Step

	Path  string // absolute and clean
	Body  string
	Mode  string // in octal, without leading zeros
	Owner string // user:group, by name or ID; empty keeps the old owner, if there is one

	// Private keeps the file from inheriting the ACL and the extended attributes of the old one.
	// Either way it gets its SELinux label or, if it is new, the one that the policy has.
	Private bool

	// NoDefaultACL leaves the change to the steps if the directory has a default ACL.
	NoDefaultACL bool

	Old OldFile
}

// OldFile is the regular file that a [Write] replaces. The zero value means that nothing is
// at the path.
type OldFile struct {
	SHA256 string // 64 hexadecimal digits
	Mode   string // in octal, without leading zeros
	IDs    string // UID:GID
	Owner  string // user:group, as stat(1) prints them
}
