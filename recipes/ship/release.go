package ship

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"

	"github.com/hrun-dev/hrun/internal/text/lazyregexp"
	"github.com/hrun-dev/hrun/internal/text/stable"
	"github.com/hrun-dev/hrun/tasks"
	"github.com/hrun-dev/hrun/tasks/file"
)

// release is one that a host can switch to.
type release struct {
	name string // a digest of all but the secrets, and a number that tells different secrets apart
	unit string // the text of its unit file
}

var releaseName = lazyregexp.New(`^[0-9a-f]{12}-[1-9][0-9]*$`)

// What the directory of a release holds.
const (
	filesDir        = "/files"
	environmentFile = "/environment"
	secretsFile     = "/secrets"
	unitFile        = "/unit"
	healthFile      = "/health" // the script that has last found it healthy
)

const root = "root:root"

func (s Service) releasesDir() string    { return "/opt/" + s.Name + "/releases" }
func (s Service) dir(name string) string { return s.releasesDir() + "/" + name }
func (s Service) currentLink() string    { return "/opt/" + s.Name + "/current" }
func (s Service) historyFile() string    { return "/opt/" + s.Name + "/healthy" }
func (s Service) unitName() string       { return s.Name + ".service" }

// digest leaves out the values of the secrets, so that nobody can test guesses against a release's name.
func (s Service) digest(files contents) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%s %s %s %s", stable.Quote(files.digest), stable.Quote(s.unit("")), stable.Quote(s.environment()), stable.Quote(slices.Sorted(maps.Keys(s.SecretEnvironment)))))
	return fmt.Sprintf("%x", sum[:6])
}

// installation returns the tasks that put a release on a host.
func (s Service) installation(name string, files contents) []tasks.Task {
	dir := s.dir(name)
	all := []tasks.Task{file.Directory{Path: dir, Mode: 0o750, Owner: "root:" + s.Name, Parents: true}}
	if len(s.SecretEnvironment) > 0 { // first, since the next run recognizes an unfinished release by them
		all = append(all, file.Secret{Path: dir + secretsFile, Body: s.secrets(), Owner: root})
	}
	all = append(all,
		file.Content{Path: dir + environmentFile, Body: s.environment(), Mode: 0o600, Owner: root},
		file.Content{Path: dir + unitFile, Body: s.unit(name), Mode: 0o644, Owner: root})
	return append(all, files.tasks(dir+filesDir)...)
}
