// Package checktest_test compares check mode with apply, on playbooks and Go recipes that it
// generates from seeds. For each seed:
//
//   - Check changes nothing, and fails only where apply fails.
//   - Apply does not change what check calls ok, changes what it calls planned, and changes
//     nothing that it has not listed, except below a task that is waiting. That goes for
//     provisional tasks too, unless the scenario has effects that no forecast knows.
//   - A saved plan applies to its end, and leaves what a plain apply leaves.
//   - If all tasks describe the state of files, none waits or is provisional, unless one has failed.
//   - A task that waits names an earlier task.
//
// Tests of files, and of what passes between machines, run in scratch directories. Those of accounts,
// units, cron and packages run in containers, and have the build tag lab. A failure prints the smallest
// case that still fails in the same way. To try other seeds, and only count those that fail:
//
//	go test ./runner/checktest -v -seeds 1001-2000 -shrink=false
//
// Rolling deploys with audits and delegation have the build tag soak, and are also compared with Ansible.
package checktest_test
