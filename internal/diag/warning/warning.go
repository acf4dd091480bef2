// Package warning names the built-in warnings, so that an inventory can accept them.
//
// Warnings are passed around as plain text, so the name travels at the end of that text, in
// brackets. The runner and the command take it off again.
package warning

import (
	"fmt"
	"slices"
	"strings"

	"github.com/hrun-dev/hrun/internal/text/spelling"
)

// Variable lists the names of the warnings that an inventory accepts.
const Variable = "hrun_accept_warnings"

// Name identifies a kind of warning. Inventories rely on it, so it never changes or goes away.
type Name string

// The names; docs/reference/warnings.md explains each.
const (
	AfterVariable          Name = "after-variable"
	AnsibleDifference      Name = "ansible-difference"
	AnsibleVersion         Name = "ansible-version"
	BastionKey             Name = "bastion-key"
	BeyondPlan             Name = "beyond-plan"
	BrokenInclude          Name = "broken-include"
	BuildState             Name = "build-state"
	CAExpiry               Name = "ca-expiry"
	ClusterOverride        Name = "cluster-override"
	CorosyncChange         Name = "corosync-change"
	DanglingLink           Name = "dangling-link"
	DatabaseEncoding       Name = "database-encoding"
	DatabaseHost           Name = "database-host"
	DatabaseNoPassword     Name = "database-no-password"
	DatabasePrivilege      Name = "database-privilege"
	DatabaseSecondPassword Name = "database-second-password"
	DecimalMode            Name = "decimal-mode"
	DefaultMode            Name = "default-mode"
	DefaultStatsPassword   Name = "default-stats-password"
	DerivedDefault         Name = "derived-default"
	DroppedScript          Name = "dropped-script"
	DuplicateKey           Name = "duplicate-key"
	EarlyAnswer            Name = "early-answer"
	ExperimentalProvider   Name = "experimental-provider"
	FactCache              Name = "fact-cache"
	FailedNotifier         Name = "failed-notifier"
	FailedPart             Name = "failed-part"
	FenceRace              Name = "fence-race"
	FencingOff             Name = "fencing-off"
	FilePermissions        Name = "file-permissions"
	FirewalldClients       Name = "firewalld-clients"
	FirewalldConflict      Name = "firewalld-conflict"
	ForeignLink            Name = "foreign-link"
	FormerLogin            Name = "former-login"
	GitOverHTTP            Name = "git-over-http"
	HAProxyDuplicateName   Name = "haproxy-duplicate-name"
	HAProxyFragments       Name = "haproxy-fragments"
	HAProxySharedPort      Name = "haproxy-shared-port"
	HostRecord             Name = "host-record"
	IdleNotifier           Name = "idle-notifier"
	IgnoredGoRole          Name = "ignored-go-role"
	IgnoredInventory       Name = "ignored-inventory"
	IgnoredPlugin          Name = "ignored-plugin"
	IgnoredSetting         Name = "ignored-setting"
	InheritedPaid          Name = "inherited-paid"
	InventoryProgram       Name = "inventory-program"
	IrreversibleChange     Name = "irreversible-change"
	JoinedLines            Name = "joined-lines"
	Leftover               Name = "leftover"
	LeftoverHandler        Name = "leftover-handler"
	LeftoverKept           Name = "leftover-kept"
	LinkDown               Name = "link-down"
	LocalFile              Name = "local-file"
	LockHeld               Name = "lock-held"
	MaintenanceMode        Name = "maintenance-mode"
	MissingHandler         Name = "missing-handler"
	MissingValue           Name = "missing-value"
	MixedVersions          Name = "mixed-versions"
	MoveRolledBack         Name = "move-rolled-back"
	NameResolution         Name = "name-resolution"
	NoCrashTest            Name = "no-crash-test"
	NoMatch                Name = "no-match"
	NoStandby              Name = "no-standby"
	NotText                Name = "not-text"
	OtherSystem            Name = "other-system"
	OutsideLimit           Name = "outside-limit"
	OverwrittenField       Name = "overwritten-field"
	OverwrittenFile        Name = "overwritten-file"
	PackageLists           Name = "package-lists"
	PackagesInstalling     Name = "packages-installing"
	PartialCluster         Name = "partial-cluster"
	PartialParameters      Name = "partial-parameters"
	PasswordlessSudo       Name = "passwordless-sudo"
	PlaybookCheck          Name = "playbook-check"
	PlaybookTask           Name = "playbook-task"
	RepositoryEnabled      Name = "repository-enabled"
	RulesAtBoot            Name = "rules-at-boot"
	RuntimeChange          Name = "runtime-change"
	SecretInUnit           Name = "secret-in-unit"
	SecretPlaceholder      Name = "secret-placeholder"
	SecretShown            Name = "secret-shown"
	ServiceInterruption    Name = "service-interruption"
	SharedRouterID         Name = "shared-router-id"
	SplitBrain             Name = "split-brain"
	SSHSetup               Name = "ssh-setup"
	StageFailed            Name = "stage-failed"
	SubmountFlags          Name = "submount-flags"
	SysctlAtBoot           Name = "sysctl-at-boot"
	TaskOrder              Name = "task-order"
	UFWRuleKept            Name = "ufw-rule-kept"
	UnboundParameters      Name = "unbound-parameters"
	UncheckedDaemon        Name = "unchecked-daemon"
	UnencryptedCA          Name = "unencrypted-ca"
	UnfencedNode           Name = "unfenced-node"
	UnitTriggered          Name = "unit-triggered"
	UnkilledScript         Name = "unkilled-script"
	UnprotectedLogin       Name = "unprotected-login"
	UnprotectedReboot      Name = "unprotected-reboot"
	UnreachableAccount     Name = "unreachable-account"
	UnreachedTask          Name = "unreached-task"
	UnreviewedChange       Name = "unreviewed-change"
	UnselectedResult       Name = "unselected-result"
	UntestedAnsible        Name = "untested-ansible"
	UnusedAcceptance       Name = "unused-acceptance"
	UnusedCASetting        Name = "unused-ca-setting"
	UnusedVariable         Name = "unused-variable"
	UnwritableState        Name = "unwritable-state"
	VarsPlugin             Name = "vars-plugin"
	VaryingTask            Name = "varying-task"
	WorkerDiffers          Name = "worker-differs"
	WorkerLost             Name = "worker-lost"
	WorkerUnverified       Name = "worker-unverified"
)

// Names returns all names, sorted.
func Names() []Name {
	return []Name{
		AfterVariable, AnsibleDifference, AnsibleVersion, BastionKey, BeyondPlan, BrokenInclude, BuildState, CAExpiry, ClusterOverride, CorosyncChange, DanglingLink, DatabaseEncoding, DatabaseHost, DatabaseNoPassword, DatabasePrivilege, DatabaseSecondPassword, DecimalMode,
		DefaultMode, DefaultStatsPassword, DerivedDefault, DroppedScript, DuplicateKey, EarlyAnswer, ExperimentalProvider, FactCache, FailedNotifier, FailedPart, FenceRace, FencingOff, FilePermissions,
		FirewalldClients, FirewalldConflict, ForeignLink, FormerLogin, GitOverHTTP, HAProxyDuplicateName, HAProxyFragments, HAProxySharedPort, HostRecord,
		IdleNotifier, IgnoredGoRole, IgnoredInventory, IgnoredPlugin, IgnoredSetting, InheritedPaid, InventoryProgram, IrreversibleChange, JoinedLines,
		Leftover, LeftoverHandler, LeftoverKept, LinkDown, LocalFile, LockHeld, MaintenanceMode, MissingHandler, MissingValue, MixedVersions, MoveRolledBack, NameResolution, NoCrashTest,
		NoMatch, NoStandby, NotText, OtherSystem, OutsideLimit, OverwrittenField, OverwrittenFile, PackageLists, PackagesInstalling, PartialCluster, PartialParameters, PasswordlessSudo, PlaybookCheck, PlaybookTask,
		RepositoryEnabled, RulesAtBoot, RuntimeChange, SecretInUnit, SecretPlaceholder, SecretShown, ServiceInterruption, SharedRouterID, SplitBrain, SSHSetup, StageFailed,
		SubmountFlags, SysctlAtBoot, TaskOrder, UFWRuleKept, UnboundParameters, UncheckedDaemon, UnencryptedCA, UnfencedNode, UnitTriggered, UnkilledScript, UnprotectedLogin, UnprotectedReboot, UnreachableAccount, UnreachedTask,
		UnreviewedChange, UnselectedResult, UntestedAnsible, UnusedAcceptance, UnusedCASetting, UnusedVariable, UnwritableState, VarsPlugin, VaryingTask,
		WorkerDiffers, WorkerLost, WorkerUnverified,
	}
}

// Label returns the text of a warning with its name, or "" if the text is empty.
func (n Name) Label(text string) string {
	if text == "" {
		return ""
	}
	return text + " [" + string(n) + "]"
}

// Labelf is like Label, and formats the text.
func (n Name) Labelf(format string, args ...any) string { return n.Label(fmt.Sprintf(format, args...)) }

// Fallback labels a warning, unless it already has a name.
func (n Name) Fallback(text string) string {
	if _, own := Split(text); own != "" {
		return text
	}
	return n.Label(text)
}

// Split undoes [Name.Label]. The name is empty if the warning has none.
func Split(labeled string) (text string, name Name) {
	if i := strings.LastIndex(labeled, " ["); i >= 0 && strings.HasSuffix(labeled, "]") {
		if name := Name(labeled[i+2 : len(labeled)-1]); slices.Contains(Names(), name) {
			return labeled[:i], name
		}
	}
	return labeled, ""
}

// Join packs labeled warnings into the one text that a task can return, so that each can be
// accepted on its own. It leaves out empty ones.
func Join(labeled ...string) string {
	return strings.Join(slices.DeleteFunc(slices.Clone(labeled), func(w string) bool { return w == "" }), "\n")
}

// Separate undoes [Join]. A line without a name continues on the next one.
func Separate(joined string) (labeled []string) {
	var pending string
	for line := range strings.Lines(joined) {
		pending += line
		one := strings.TrimSuffix(pending, "\n")
		if _, name := Split(one); name != "" {
			labeled, pending = append(labeled, one), ""
		}
	}
	if pending != "" {
		labeled = append(labeled, pending)
	}
	return labeled
}

// Check returns an error unless a warning has the name.
func Check(name string) error {
	var known []string
	for _, n := range Names() {
		known = append(known, string(n))
	}
	if slices.Contains(known, name) {
		return nil
	}
	return fmt.Errorf("unknown warning %q%s", name, spelling.Suggestion(spelling.Nearest(name, known)))
}
