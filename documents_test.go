package main_test

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// goFiles returns the text of all Go files of the module, by path.
func goFiles(t *testing.T) map[string]string {
	t.Helper()
	files := map[string]string{}
	err := filepath.WalkDir(".", func(path string, _ fs.DirEntry, err error) error {
		if err != nil || !strings.HasSuffix(path, ".go") {
			return err
		}
		text, err := os.ReadFile(path)
		files[filepath.ToSlash(path)] = string(text)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Every task is in the list of tasks, and what is in the list exists.
func TestTheListOfTasksIsTrue(t *testing.T) {
	list, err := os.ReadFile("docs/tasks.md")
	if err != nil {
		t.Fatal(err)
	}
	plan := regexp.MustCompile(`(?m)^func \((?:\w+ )?\*?([A-Z]\w*)\) Plan\(got string\) \(`)
	exported := regexp.MustCompile(`(?m)^(?:func|type) ([A-Z]\w*)`)
	exists := map[string]bool{}
	tasks := 0
	for path, code := range goFiles(t) {
		if !strings.HasPrefix(path, "tasks/") || strings.HasSuffix(path, "_test.go") {
			continue
		}
		name := func(m []string) string { return "`" + filepath.Base(filepath.Dir(path)) + "." + m[1] + "`" }
		for _, m := range exported.FindAllStringSubmatch(code, -1) {
			exists[name(m)] = true
		}
		for _, m := range plan.FindAllStringSubmatch(code, -1) {
			if tasks++; !strings.Contains(string(list), name(m)) {
				t.Errorf("docs/tasks.md lacks %s", name(m))
			}
		}
	}
	if tasks < 40 {
		t.Errorf("only %d tasks were found", tasks)
	}
	for _, name := range regexp.MustCompile("`[a-z]+\\.[A-Z]\\w+`").FindAllString(string(list), -1) {
		if !exists[name] && name != "`tasks.Task`" {
			t.Errorf("docs/tasks.md has %s, which is nowhere", name)
		}
	}
}

// The deploy that is killed on a real host has the tasks of the one in the manual, apart from
// the health check's port and timeout.
func TestDeployTrialFollowsTheManual(t *testing.T) {
	tasksOf := func(path string) string {
		text, err := os.ReadFile(path)
		found := regexp.MustCompile(`(?s)\trestart := .*?\n}\n`).Find(text)
		if err != nil || found == nil {
			t.Fatalf("no recipe in %s: %v", path, err)
		}
		return string(found)
	}
	want := strings.NewReplacer("localhost:8080", "127.0.0.1:8089", "30*time.Second", "r.patience(target)").Replace(tasksOf("docs/deploy.md"))
	if got := tasksOf("recipes/trials/deploy_test.go"); got != want {
		t.Errorf("the trial has\n%s\nwant\n%s", got, want)
	}
}

// What SECURITY.md says that hrun protects against, and the tests that show it: neither
// can go without the other.
func TestSecurityClaimsHaveTests(t *testing.T) {
	tests := map[string][]string{
		"A host is refused if its key is revoked or differs from the recorded one, unless host key checking is `off` (in ssh_config, `no`).": {
			"runner/transport/sshx.TestChangedHostKey", "runner/transport/sshx.TestRevokedHostKey",
		},
		"A new host gets no login or sudo password unless you set host key checking to `accept-new` or `off`.": {
			"runner/transport/sshx.TestFirstContactWithOpenSSH", "runner/transport/sshx.TestFirstContactGetsNoSudoPassword",
		},
		"Tokens such as `%h` and `%r` cannot inject shell syntax or options into a `ProxyCommand`, `KnownHostsCommand` or `Match exec`.": {
			"internal/sshconfig.TestNamesCannotInjectCommands",
		},
		"An inventory from `inventory.Parse` cannot run programs through SSH options, and `~/.ssh/config` applies to it only if your program names that file.": {
			"inventory.TestSSHOptionsRunNoProgramsWithoutTrust", "runner.TestProgramsChooseTheSSHConfig",
		},
		"If an inventory file has changed since the plan was saved, its `ProxyCommand`, `KnownHostsCommand` and `-F` are refused, unless you name it with `-i`.": {
			"inventory.TestSSHOptionsRunNoProgramsWithoutTrust", "cmd/hrun/clitest/testdata/ssh/sshconfig.txtar",
		},
		"The host keys of machines that hrun creates are recorded before the first login.": {"recipes/vm.TestRecipeKnownHosts", "recipes/vm.TestHostKeysAreRecordedBeforeTheFirstLogin"},

		"Secrets never appear in `ps`, provided that `sh` has a built-in `printf`, as dash, bash and BusyBox do.": {
			"tasks/taskstest.TestConformFindsFaults",
		},
		"A file with a secret is private before it has any content.": {"tasks/file.TestSecretIsNeverReadableByOthers"},

		"The tasks of Go recipes follow symbolic links above their path only if root, the user that they run as, or the user behind sudo created them.": {
			"tasks/agreementtest.TestLinksOfOtherUsersAreNotFollowed",
		},
		"Playbooks follow any link, as in Ansible. The modules that write, edit or remove files warn of another user's link (`foreign-link`), and fail there if `hrun_refuse_foreign_links` is true.": {
			"recipes/playbook.TestForeignLinksAreReportedOrRefused",
		},

		"`ansible.cfg` is not picked up from a world-writable working directory. Neither are `group_vars` and `host_vars`, unless the inventory is there too.": {"inventory.TestConfigInWorldWritableDirectory"},

		"In a world-writable directory, hrun refuses the variables and inventory files that another user has added, unless `-i` names the file. If the directory is sticky, like `/tmp`, it ignores them with a warning.": {"inventory.TestPlantedFiles"},

		"Without that secret, it accepts only the variables that the command line repeats, whether or not the plan has a signature.": {"cmd/hrun/clitest/testdata/signedplan.txtar"},

		"A value that an inventory's template derives from a secret is masked too.": {"inventory.TestTemplatesKeepSecrets"},

		"If a host trusts an SSH CA, each login uses a new in-memory key and a certificate that expires after 10 minutes.": {
			"runner/transport/sshx.TestCertificatesAreNew",
		},
		"The SSH agent is not forwarded unless the inventory or ssh_config asks for it.": {"runner/transport/sshx.TestForwardAgent"},
		"A host's output cannot control your terminal, unless you choose `-o json`, `exec --raw` or `hrun ssh`.": {
			"runner/report/human.TestCleanLeavesNothingThatMovesTheCursor", "cmd/hrun/cli.TestErrorsThatWereNotReportedArePrinted",
		},

		"Secrets are masked in everything that hrun prints and in saved plans, within the limits that [secrets.md](docs/secrets.md) lists.": {
			"cmd/hrun/clitest.TestSecretsNeverShow",
		},
		"Git ignores unencrypted secrets, unless `.hrun` already had another `.gitignore`.": {"recipes/secrets.TestGitTakesNoSecret"},

		"`hrun apply PLANFILE -i INVENTORY` refuses an altered plan, if it can read the secret `plan-key` next to the inventory.": {"cmd/hrun/clitest/testdata/signedplan.txtar"},

		"`hrun certificate` signs for at most 24 hours unless you add `--long`, and records each certificate, or warns that it cannot.": {
			"cmd/hrun/clitest/testdata/certificate.txtar",
		},
		"A host that trusts an SSH CA refuses the keys in `sshca_revoked`, with or without a certificate, once `busybox` has set it up or `hapx` has made it a node.": {
			"recipes/sshca.TestSSHDTrustsTheAuthority", "recipes/sshca.TestRevokedKeys",
		},
		"A host with `sshca_groups` refuses people's certificates that name none of its groups, once `busybox` has set it up or `hapx` has made it a node.": {
			"recipes/sshca.TestGroupsLimitCertificates", "cmd/hrun/clitest/testdata/certificate.txtar",
		},
		"The key of the SSH CA can stay in an ssh-agent, with only its public key in `.hrun/secrets`.": {
			"recipes/sshca.TestKeyInAnAgent", "cmd/hrun/clitest/testdata/caagent.txtar",
		},
		"With `firewall: {enabled: true}`, the nodes of `hapx` and `vrrp` accept connections only from their own networks and those that you name.": {
			"recipes/firewall.TestFirewallFiltersPackets", "recipes/hapx.TestExampleInventories", "recipes/vrrp.TestSecurityParameters",
		},
		"The SSH ports that `vm` forwards to its machines listen only on the hypervisor's loopback interface.": {
			"recipes/vm/hypervisor.TestForwardListensOnLoopbackOnly", "recipes/vm/virtualbox.TestUp",
		},
		"On a hypervisor, only root can reach the set-uid programs in the images that `vm` builds.": {
			"recipes/vm/image.TestOtherUsersCannotReachImages",
		},
		"The tag and the checksums of a release are signed; [install.md](docs/install.md#verify-a-release) says how to verify them.": {
			"cmd/internal/release.TestReleaseVerifiesAsDocumented",
		},
		"Every run of `busybox` warns about the bastion's key, and `busybox: {no_key: true}` removes it.": {
			"recipes/busybox.TestKeyOfTheBastion", "recipes/sshca.TestNoLogin",
		},
		"Every run of `hapx` and `vrrp` warns about a stats page with the default password, and `proxy: {no_stats: true}` removes the page.": {
			"recipes/hapx.TestWarnings", "recipes/vrrp.TestSecurityParameters",
		},
		"Every run of `vm` warns if sudo needs no password, and `vm: {sudo_password: HASH}` sets one.": {
			"recipes/vm.TestSudoPassword",
		},
		"A run that creates an SSH CA warns if its key is not encrypted.": {
			"cmd/hrun/clitest/testdata/secret.txtar",
		},
		"The history is readable only by its user. By default it holds no diff that the run did not show; see [history.md](docs/history.md#what-a-record-holds).": {
			"cmd/hrun/internal/history.TestConcurrentRuns", "cmd/hrun/internal/record.TestPolicy", "cmd/hrun/internal/record.TestOnlyHunksAreKept",
		},
		"`--host-key-checking strict` refuses new hosts.": {
			"runner/transport/sshx.TestNewHostKeysAreRecordedWithoutAPrompt",
		},
		"After `hrun secret recipients add`, the secrets are encrypted.": {
			"recipes/secrets.TestPlainSecretsAreEncryptedWhenRecipientsAreSet",
		},
		"An identity in `HRUN_AGE_IDENTITY` is masked, and no program that hrun starts inherits it.": {
			"cmd/hrun/clitest/testdata/identity.txtar",
		},
	}
	text, err := os.ReadFile("SECURITY.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(text), "\n## What hrun protects against\n")
	section, _, _ = strings.Cut(section, "\n## ")
	claims := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^- (.+)$`).FindAllStringSubmatch(section, -1) {
		if claims[m[1]] = true; tests[m[1]] == nil {
			t.Errorf("no test is named for %q", m[1])
		}
	}
	exists := map[string]bool{}
	for file, code := range goFiles(t) {
		for _, m := range regexp.MustCompile(`(?m)^func (Test\w+)\(t `).FindAllStringSubmatch(code, -1) {
			exists[path.Dir(file)+"."+m[1]] = true
		}
	}
	for claim, names := range tests {
		if !claims[claim] {
			t.Errorf("SECURITY.md no longer says %q", claim)
		}
		for _, name := range names {
			if _, err := os.Stat(name); err != nil && !exists[name] { // a script is named by its file
				t.Errorf("there is no test %s for %q", name, claim)
			}
		}
	}
}
