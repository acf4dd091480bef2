// Package prune finds leftovers: what a playbook or a recipe has put on a host and no longer describes. It
// also has the task that removes one.
//
// During a run, each host fills in a [Description]: what its tasks manage, and which tasks were left out. An
// apply ends by storing that in the host record, as claims ([Book.Store]). A check compares the stored claims
// with its own description ([Book.Find]).
//
// A path that no task names is not yet a leftover, since its task may have been skipped. So each claim says
// which task has made it ([Maker]), and is only released if nothing that was left out could be that task. A
// path may be removed once all claims on it are released, and nothing that stays may need it. Whatever is in
// doubt is named with its reason, and only removed if the user picks it ([Selection]).
//
// The directory of claims has these files. OWNER and MACHINE are digests.
//
//	OWNERMACHINE          what the owner describes there, or has described; see claim.go
//	OWNERMACHINE.dropped  what it has left to other owners; see dropped.go
//	OWNER.repositories    that have used this name; see repository.go
package prune
