package manager

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/hrun-dev/hrun/internal/diag/warning"
	"github.com/hrun-dev/hrun/internal/effect"
	"github.com/hrun-dev/hrun/internal/program"
	"github.com/hrun-dev/hrun/inventory"
	"github.com/hrun-dev/hrun/recipes"
	"github.com/hrun-dev/hrun/recipes/internal/cluster/health"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/guard"
	"github.com/hrun-dev/hrun/tasks/sh"
)

// move makes the change from one cluster to another reversible. Before the old cluster stops,
// each node makes a [backup], and arms a guard that restores it if the run ends. Only when
// the new cluster serves, and all nodes still have their backups, are those discarded.
type move struct {
	Nodes  []inventory.Host // of both clusters, without removed ones
	Backup backup
}

const moveGuard = "move"

// moveEffects links the tasks of a move.
func moveEffects() tasks.Effects { return effect.Manages(tasks.Kind("guard").Of(moveGuard)) }

// stage adds a stage that must succeed on all nodes, whatever the run selects.
func (m move) stage(p *recipes.Play, name string, work ...tasks.Task) *recipes.Stage {
	s := p.Stage(name, m.Nodes, recipes.RoleFunc(func(h *recipes.Host) error {
		h.Do(work...)
		return nil
	}))
	s.Serial, s.MaxFail, s.Unreachable = recipes.Batches{recipes.Percent(100)}, recipes.Hosts(0), recipes.FailUnreachable()
	s.Tags = []string{recipes.Always}
	return s
}

// resume adds the stage that waits until an earlier, unfinished move has been rolled back.
func (m move) resume(p *recipes.Play) *recipes.Stage {
	return m.stage(p, "earlier move", unfinished{}, guard.Undone{Name: moveGuard, Title: "no guard of an earlier move is left"})
}

// begin adds the stage that must precede the stop.
func (m move) begin(p *recipes.Play) *recipes.Stage {
	arm := guard.Guarded{
		Title: "rollback if the move fails", Only: hasBackup,
		Guard: guard.Guard{Name: moveGuard, Undo: restoreBackup, Within: 30 * time.Minute},
		Do:    ": >" + backupDir + "/armed && systemctl enable " + restoreUnit + " >&2 && sync -f " + backupDir,
	}
	return m.stage(p, "backup", m.Backup, armed{arm})
}

// notRolledBack fails if this move's restore is running, has finished or has failed. A failure
// without a backup is an earlier move's, and making a backup clears it.
const notRolledBack sh.Script = `state=$(systemctl show --value -p ActiveState ` + restoreUnit + `) || exit 2
[ "$state" != failed ] || ` + hasBackup + ` || state=inactive
[ "$state" = inactive ] && [ ! -e ` + restoredNote + ` ] || { echo 'it has lost its connection to this run, and gone back to the old cluster'; exit 1; }`

// commit adds the last two stages. They are separate, so that no node discards its backup
// unless all can.
func (m move) commit(p *recipes.Play) []*recipes.Stage {
	moved := health.Look{Name: "the node has not rolled back", Script: notRolledBack, Remedy: "repeat the move"}
	return []*recipes.Stage{
		m.stage(p, "result of the move", moved),
		m.stage(p, "end of the move", discarded{}, guard.Undone{Name: moveGuard, Title: "the move's guard has ended"}),
	}
}

// armed is the task that makes the rollback due if the run ends.
type armed struct{ guard.Guarded }

var _ program.Transaction = armed{}

// Interrupted implements [program.Transaction].
func (armed) Interrupted() string {
	return warning.MoveRolledBack.Label("the move was interrupted, so each node now restores the old cluster by itself; check that with the old recipe's verify")
}

// Rollback restores the backups, and waits about two minutes for the old cluster's VIPs.
func (armed) Rollback(run func(sh.Script) []program.Answer) string {
	var recipe string
	var wanted, troubles []string
	for _, a := range run(restoreBackup + " || exit\n[ ! -e " + restoredNote + " ] || { cat " + restoredNote + " && rm " + restoredNote + "; }") {
		if a.Err != nil {
			troubles = append(troubles, fmt.Sprintf("%s has not confirmed its rollback (%v), see journalctl -u %s there", a.Host, a.Err, restoreUnit))
		} else if words := strings.Fields(a.Printed); len(words) > 0 {
			recipe = words[0]
			wanted = append(wanted, words[1:]...)
		}
	}
	if recipe == "" && troubles == nil {
		return "" // there was no old cluster, or it was not touched
	}
	wanted = slices.Compact(slices.Sorted(slices.Values(wanted)))
	outcome := "the move has failed"
	if recipe != "" {
		outcome += ", so the " + recipe + " cluster has been restored"
	}
	switch missing := awaitAddresses(run, wanted); {
	case len(missing) > 0:
		outcome += ", but no node holds " + strings.Join(missing, ", ") + " yet; apply " + recipe + "/verify to see why"
	case len(wanted) > 0:
		outcome += ", and holds " + strings.Join(wanted, ", ") + " again"
	}
	return warning.MoveRolledBack.Label(strings.Join(append([]string{outcome}, troubles...), "; "))
}

// awaitAddresses returns the addresses that no host has taken in time.
func awaitAddresses(run func(sh.Script) []program.Answer, wanted []string) (missing []string) {
	missing = wanted
	for try := 0; try < 60 && len(missing) > 0; try++ {
		var held []string
		for _, a := range run("sleep 2; " + addresses) {
			held = append(held, strings.Fields(a.Printed)...)
		}
		missing = slices.DeleteFunc(slices.Clone(wanted), func(address string) bool { return slices.Contains(held, address) })
	}
	return missing
}

// unfinished ensures that nothing is left of an earlier move. It waits for a restore that is running.
type unfinished struct{}

var _ tasks.Sampler = unfinished{}

func (unfinished) String() string { return "no earlier move is unfinished" }

// Probe prints "unfinished" until the node has rolled back and a run has reported that.
func (unfinished) Probe() sh.Script {
	return "if [ -e " + backupDir + " ] || [ -e " + restoredNote + " ]; then echo unfinished; fi"
}

// Plan finishes the rollback.
func (unfinished) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		c.Differ("earlier move", "unfinished", "rolled back", restoreBackup+" || exit\nrm -f "+restoredNote)
		c.Warning = warning.MoveRolledBack.Label("an earlier move did not finish, so the nodes went back to the old cluster; this one starts from there")
	}
	return c, nil
}

// Sample simulates a node that has never moved.
func (unfinished) Sample() (before, after string) { return "", "" }

// discarded ensures that the node has no backup. From then on, it stays with the new cluster.
type discarded struct{}

var (
	_ tasks.Sampler  = discarded{}
	_ program.Commit = discarded{}
)

func (discarded) String() string { return "the backup of the old cluster is discarded" }

// Commits implements [program.Commit].
func (discarded) Commits() {}

// Probe prints "saved" if there is a backup.
func (discarded) Probe() sh.Script { return "! " + hasBackup + " || echo saved" }

// Plan discards the backup.
func (discarded) Plan(got string) (c tasks.Change, err error) {
	if got != "" {
		c.Differ(backupDir, "present", "absent", discardBackup)
	}
	return c, nil
}

// Effects implements [tasks.Declarer].
func (discarded) Effects(string) tasks.Effects { return moveEffects() }

// Sample simulates a node without a backup.
func (discarded) Sample() (before, after string) { return "", "" }
