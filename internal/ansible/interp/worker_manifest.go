package interp

import (
	"path/filepath"
	"time"

	"github.com/hrun-dev/hrun/internal/ansible/checkout"
	"github.com/hrun-dev/hrun/internal/config/roster"
	"github.com/hrun-dev/hrun/internal/localos/paths"
	"github.com/hrun-dev/hrun/internal/program/durable"
)

// The digest of a run refuses a worker before anything changes, but covers only the files whose
// names are known beforehand. The others are verified as the run reads them.

// Digest returns [inputs.Summary.Digest], which covers all plays of the run.
func (p *Play) Digest() (string, error) {
	files, err := p.run.files()
	return files.Digest, err
}

// Manifest lists the files around the playbooks of the run. A Go recipe has other things there.
func (p *Play) Manifest() ([]byte, error) {
	r := p.run
	files, err := r.files()
	var roots []string
	for _, p := range r.plays {
		if p.tree.Hosts == nil {
			continue
		}
		roots = append(roots, paths.Abs(p.tree.Dir))
		if filepath.IsLocal(p.tree.Playbook) { // workers run in the project's directory
			roots = append(roots, paths.Abs("."))
		}
	}
	if err != nil || roots == nil {
		return nil, err
	}
	return checkout.List(paths.Abs(r.plays[0].tree.Dir), roots, func(dir string) bool { return files.Dirs[dir] })
}

// Differences implements [program.Comparer].
func (p *Play) Differences(manifest []byte) []string {
	r := p.run
	files, _ := r.files() // Digest has reported an error
	top := paths.Abs(r.plays[0].tree.Dir)
	if found := checkout.Differences(manifest, top, files.Paths); found != nil {
		return found
	}
	// Only now, since the logins in an inventory may differ.
	return checkout.Differences(manifest, top, roster.Unwrap(r.options.Inventory.Roster(r.options.Localhost)).Sources())
}

// newVerifier returns nil unless the client has sent a manifest.
func (r *Run) newVerifier(started time.Time) (*checkout.Verifier, error) {
	files, err := r.files()
	listed := durable.WorkerOf(r.options.Context).Request.Manifests[files.Digest]
	if err != nil || listed == nil {
		return nil, err
	}
	return checkout.NewVerifier(listed, checkout.Options{
		Top: paths.Abs(r.plays[0].tree.Dir), Started: started, Writes: files.Writes, Produces: files.Produces, Warn: r.warn,
	})
}

// clientFiles implements [vars.Options.Verifier]. What is read before the first host starts shows
// in the play, which workers compare as a whole.
func (r *Run) clientFiles() (*checkout.Verifier, error) {
	if !r.worker || r.engine() == nil {
		return nil, nil
	}
	return r.verifier()
}
