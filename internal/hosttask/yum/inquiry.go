package yum

import (
	"slices"
	"time"

	"github.com/hrun-dev/hrun/internal/hosttask"
	"github.com/hrun-dev/hrun/internal/hosttask/installer"
	"github.com/hrun-dev/hrun/internal/script/pkglists"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// inquiry returns the part of the probe for the spec at position n, if the names of the installed
// packages do not decide it. A package of that name in a repository wins over one that only provides
// it, and a pattern covers what is not installed, so it asks the cached lists. If they cannot tell,
// dnf has to run.
func (t transaction) inquiry(spec string, n sh.Script) sh.Script {
	if comparison().MatchString(spec) || t.UpgradesAll() {
		return ""
	}
	provides := t.rpm() + " -q --whatprovides " + sh.Word(spec) + " >/dev/null 2>&1"
	if wild(spec) && !isPath(spec) {
		provides = `[ -n "$(` + t.rpm() + " -qa " + sh.Word("providename="+spec) + `)" ]`
	}
	provided, settled := "echo 'provided|"+n+"'\n", " && echo 'settled|"+n+"'\n"
	installed := t.ask("--assumeno install "+sh.Word(spec)) + " && " + nothingToDo
	switch listed := t.ask("-q repoquery " + sh.Word(spec)); {
	case isPath(spec) && !wild(spec) || t.Refresh || t.Root != "":
	case t.State == Absent: // dnf 5 looks only at what is installed
		provided += "! dnf5 && " + listed + ` && [ -n "$said" ]` + settled
	case !wild(spec):
		provided += listed + ` && { [ -z "$said" ] || { ` + installed + "; }; }" + settled
	default:
		return "if " + provides + "; then " + provided + "fi\n" + `if [ -n "$rpm_found" ] && ! ` + pkglists.OldDNF(time.Hour) + "; then\n" +
			installed + settled + ":\nfi\n"
	}
	return named(spec) + " || if " + provides + "; then\n" + provided + ":\nfi\n"
}

// upToDate returns the part of the probe that prints "current" if recent lists have nothing that
// upgrades or replaces the packages, and "old" if only newer lists can tell.
func (t transaction) upToDate() sh.Script {
	if t.State != Latest || t.Root != "" || t.DownloadOnly || slices.ContainsFunc(t.Specs, IsFile) {
		return ""
	}
	if t.Refresh {
		return "echo old\n"
	}
	upgrade := "--assumeno upgrade" + installer.Words(t.Filters) + hosttask.If(!t.UpgradesAll(), installer.Words(t.Specs))
	return "if " + pkglists.OldDNF(time.Hour) + "; then echo old; elif " + t.ask(upgrade) + " && " + nothingToDo + "; then echo current; fi\n"
}

// nothingToDo tests whether $said is dnf's answer for an empty transaction.
const nothingToDo sh.Script = `case $said in *'Nothing to do'*) ;; *) false ;; esac`

// ask sets $said to dnf's answer. It fails unless each repository has a cached list.
func (t transaction) ask(command sh.Script) sh.Script {
	return "said=$(" + pkglists.AskChosenDNF("'--setopt=*.skip_if_unavailable=False'"+t.options(false)+" "+command) + ` 2>/dev/null) &&
case $said in 'lists old'*) false ;; esac`
}
